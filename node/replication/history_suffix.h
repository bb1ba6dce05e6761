// A primary ends its answer to PSYNC with its timeline history, if the replica has asked for that.
#pragma once

#include <string>
#include <string_view>

#include "node/replication/replica_hello.h"
#include "node/timelines/history_text.h"

namespace guccho::replication {

inline constexpr std::string_view kHistorySuffix = " history=";

inline std::string history_suffix(const ReplicaHello& replica, const timelines::TimelineHistory& history) {
  return replica.wants_history ? std::string(kHistorySuffix) + timelines::print_history(history) : "";
}

// Removes the suffix from the answer. Without a suffix the history is unknown.
inline timelines::TimelineHistory take_history_suffix(std::string_view& answer) {
  const size_t at = answer.find(kHistorySuffix);
  if (at == std::string_view::npos) return {};
  const std::string_view text = answer.substr(at + kHistorySuffix.size());
  answer = answer.substr(0, at);
  return timelines::parse_history(text);
}

}  // namespace guccho::replication
