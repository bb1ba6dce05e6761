// Commands about all keys, at a node that has only some of them.
#pragma once

#include <optional>

#include "node/commands/context.h"

namespace guccho::commands {

// For SCAN, FLUSHALL and their kin. The router sends them to all primaries, but it cannot when a script calls them.
// `only`: the slot of all keys that the command can find. True after an error reply.
bool refuse_script_on_a_part(Context& c, std::optional<Slot> only = std::nullopt);

// For a router: how many slots this node owns, and how many keys of the selected database it answers for. With
// Session::wants_ages, the age of the last commit in any slot follows, in microseconds, or a null.
void reply_shard_size(Context& c);

}  // namespace guccho::commands
