// The commands of a replication log that are no writes.
#pragma once

#include <span>
#include <string_view>

#include "node/commands/text.h"

namespace guccho::commands {

// PING is the heartbeat and carries the log's own records. REPLCONF asks for an acknowledgement.
inline bool is_log_note(std::span<const std::string_view> request) {
  return request.empty() || equals_ignore_case("ping", request[0]) || equals_ignore_case("replconf", request[0]);
}

}  // namespace guccho::commands
