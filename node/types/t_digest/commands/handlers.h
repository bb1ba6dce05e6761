// The handlers of the TDIGEST commands. Their replies and error texts are those of Redis' module.
#pragma once

#include "node/types/sketches/commands/access.h"

namespace guccho::commands::records {

std::span<const CommandSpec> t_digests();

}  // namespace guccho::commands::records

namespace guccho::t_digest::handlers {

using commands::Context;

inline constexpr std::string_view kNoKey = "ERR T-Digest: key does not exist";

void add(Context& c);
void byrank(Context& c);
void byrevrank(Context& c);
void cdf(Context& c);
void create(Context& c);
void info(Context& c);
void max(Context& c);
void merge(Context& c);
void min(Context& c);
void quantile(Context& c);
void rank(Context& c);
void reset(Context& c);
void revrank(Context& c);
void trimmed_mean(Context& c);

}  // namespace guccho::t_digest::handlers
