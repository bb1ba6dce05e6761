// Where a queued transaction may run, found out before EXEC is counted or refused for the node's state.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "node/commands/command.h"
#include "node/runtime/worker/core/target.h"
#include "node/slots/slots.h"

namespace guccho::runtime {

// Whether it may change data or send messages, as a script may: it waits for the end of a pause, and is not done twice.
inline bool has_effect(uint32_t command_flags) {
  return (command_flags & (commands::kWrite | commands::kMayReplicate)) != 0;
}

// To whom a replica does not redirect, since no key says where the primary is.
inline constexpr std::string_view kReadonlyError = "READONLY You can't write against a read only replica.";

struct ExecPlan {
  Target target;
  PartitionSet partitions = {};  // that it needs
  bool session = false;    // it has commands about the connection
  bool exclusive = false;  // it has node-wide commands
  bool forward = false;    // the router takes it
};

}  // namespace guccho::runtime
