// The handlers of the FT.SUG commands.
#pragma once

#include <span>

#include "node/commands/command.h"

namespace guccho::commands::records {

std::span<const CommandSpec> suggestion_dictionaries();

}  // namespace guccho::commands::records

namespace guccho::suggestions::handlers {

void sugadd(commands::Context& c);
void sugdel(commands::Context& c);
void sugget(commands::Context& c);
void suglen(commands::Context& c);

}  // namespace guccho::suggestions::handlers
