// Keeps a script from taking one primary's keys for all keys.
#pragma once

#include <optional>

#include "node/commands/context.h"

namespace guccho::commands {

// For SCAN, FLUSHALL and their kin. The router sends them to all primaries, but it cannot when a script calls them.
// `only`: the slot of all keys that the command can find. True after an error reply.
bool refuse_script_on_a_part(Context& c, std::optional<Slot> only = std::nullopt);

}  // namespace guccho::commands
