// The handlers of the CMS commands. Their replies and error texts are those of Redis' module.
#pragma once

#include "node/types/sketches/commands/access.h"

namespace guccho::commands::records {

std::span<const CommandSpec> count_min_sketches();

}  // namespace guccho::commands::records

namespace guccho::count_min::handlers {

using commands::Context;

void incrby(Context& c);
void info(Context& c);
void initbydim(Context& c);
void initbyprob(Context& c);
void loadchunk(Context& c);
void merge(Context& c);
void query(Context& c);

}  // namespace guccho::count_min::handlers
