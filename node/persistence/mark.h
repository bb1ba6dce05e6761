// What a data file says about itself, where Redis skips it: in an auxiliary field of an RDB, and in a "#" line at the
// head of an incremental file of the AOF. The text is words NAME=VALUE; a reader skips names that it does not know.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "node/base/types.h"
#include "node/timelines/history.h"

namespace guccho::persistence {

inline constexpr std::string_view kMarkField = "guccho-mark";
inline constexpr std::string_view kMarkLine = "#GUCCHO ";
// The last line of the AOF after an orderly end, with the last offset.
inline constexpr std::string_view kEndLine = "#GUCCHO-END ";

// Whose data it is.
struct Origin {
  NodeId node;
  uint64_t generation = 0;  // of a primary that serves its data (cluster/generation.h), else 0
  friend bool operator==(const Origin&, const Origin&) = default;
};

struct Mark {
  Origin origin;
  // Grows with each start and each full sync. With the offset it orders the files of one node, without a clock.
  uint64_t era = 0;
  std::string replication_id;
  int64_t offset = 0;  // in the replication log: of an RDB's data, of an incremental file's first command
  // The node acknowledges no write of this generation that the file lacks: `always`, or the save before an exit.
  bool complete = false;
  // Not 0: the kernel with this boot ID gets each write before its reply leaves. While it runs, the file is complete.
  uint64_t kernel = 0;
  // Of a snapshot file: the AOF had all of its data on disk before the file got its name.
  bool in_aof = false;
  // Of an incremental file: the root and the timelines. The base and the commands give the rest of the history.
  timelines::TimelineHistory lineage = {};
  friend bool operator==(const Mark&, const Mark&) = default;
};

std::string print_mark(const Mark& mark);
std::optional<Mark> parse_mark(std::string_view text);
// A whole number that is not negative and leaves room to count on.
std::optional<int64_t> parse_count(std::string_view text);

}  // namespace guccho::persistence
