// A timeline history as one word, for data files and for the answer to PSYNC:
//
//   ROOT:EPOCH:LAST_WRITE:END:NAME@START,NAME@START...
//
// Names are hexadecimal, and the other numbers are decimal.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "node/timelines/history.h"

namespace guccho::timelines {

// The auxiliary field of an RDB file.
inline constexpr std::string_view kHistoryField = "guccho-history";
// A replica that sends this capability gets the primary's history as the last word of the answer to PSYNC.
inline constexpr std::string_view kHistoryCapability = "timeline-history";

// An unknown history is "-".
std::string print_history(const TimelineHistory& history);
// A damaged text gives an unknown history.
TimelineHistory parse_history(std::string_view text);

// A primary writes this record into its log when it gets a new config epoch, or gives old data a root. The record is
// the argument of a PING, which other servers ignore.
struct EpochRecord {
  ConfigEpoch epoch;
  TimelineName root;

  bool is_news_to(const TimelineHistory& history) const;
  void apply_to(TimelineHistory& history) const;
  friend bool operator==(const EpochRecord&, const EpochRecord&) = default;
};

std::string print_epoch_record(const EpochRecord& record);
// Returns nullopt for the argument of any other PING.
std::optional<EpochRecord> parse_epoch_record(std::string_view text);

}  // namespace guccho::timelines
