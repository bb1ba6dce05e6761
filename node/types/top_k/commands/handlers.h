// The handlers of the TOPK commands. Their replies and error texts are those of Redis' module.
#pragma once

#include "node/types/sketches/commands/access.h"

namespace guccho::commands::records {

std::span<const CommandSpec> top_k_lists();

}  // namespace guccho::commands::records

namespace guccho::top_k::handlers {

using commands::Context;

void add(Context& c);
void count(Context& c);
void incrby(Context& c);
void info(Context& c);
void list(Context& c);
void loadchunk(Context& c);
void query(Context& c);
void reserve(Context& c);

}  // namespace guccho::top_k::handlers
