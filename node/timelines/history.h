// The timeline history of a copy of a shard's data: which primaries' logs it consists of. See
// docs/internals/timelines.md.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "node/base/types.h"

namespace guccho::timelines {

// The first 64 bits of a replication ID. Zero means none.
using TimelineName = Strong<struct TimelineNameTag, uint64_t>;

// Returns zero for a text that does not begin with 16 hexadecimal digits.
TimelineName name_of(std::string_view replication_id);

// One unbroken run of a primary's log.
struct Timeline {
  TimelineName name;
  ReplOffset start;
  friend bool operator==(const Timeline&, const Timeline&) = default;
};

struct TimelineHistory {
  // A history must fit into one annotation of an AOF, of which redis-server reads 1,024 bytes.
  static constexpr size_t kMostTimelines = 16;

  // The history of a node that starts without data.
  static TimelineHistory of_new_data(TimelineName name, ReplOffset start = {});
  // The history of data from Redis or from release 0.3.0, of which only the replication ID is known.
  static TimelineHistory with_unknown_root(TimelineName name, ReplOffset end);

  bool is_known() const { return !timelines.empty(); }
  // Begins a timeline. It replaces those that begin at this offset or later, except for the first one.
  void branch(TimelineName name, ReplOffset start);
  // The history of a copy that has this log up to the offset.
  TimelineHistory ending_at(ReplOffset offset) const;
  // The same history without its older timelines.
  TimelineHistory last_timelines(size_t count) const;

  TimelineName root = {};                // the first timeline of the shard's data; zero if unknown
  std::vector<Timeline> timelines = {};  // oldest first; empty if the history is unknown
  ConfigEpoch epoch = {};                // the newest config epoch in the log
  ReplOffset last_write = {};            // only PINGs follow this offset
  ReplOffset end = {};

  friend bool operator==(const TimelineHistory&, const TimelineHistory&) = default;
};

// Whether the offsets of a history from a file or a peer are in order.
bool is_well_formed(const TimelineHistory& history);

}  // namespace guccho::timelines
