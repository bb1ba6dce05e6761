// Which files a start loads, and what they say about the data. Nothing here changes a file.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "node/config/config.h"
#include "node/dataset/load.h"
#include "node/files/disk.h"
#include "node/persistence/mark.h"

namespace guccho::persistence {

// The snapshot file, or the AOF, or neither.
struct Sources {
  std::optional<files::Readable> dump;
  std::optional<files::Readable> base;
  std::vector<files::Readable> parts;
  uint64_t last_era = 0;  // of all files that were found
  // The fingerprint of the snapshot file, if a save may replace it after these sources were loaded (known_dumps.h).
  std::string known_dump;

  bool is_aof() const { return base || !parts.empty(); }
  uint64_t bytes() const;
  // By the marks alone. The data may end sooner than this history does.
  timelines::TimelineHistory estimate_history() const;
};

// Where there are both, the one with the newer mark wins. `appendonly` decides, as in Redis, when the marks do
// not compare, and when an administrator has shortened or replaced the older one.
Result<Sources> choose_sources(const config::Config& config, bool with_dump = true);

struct Restored {
  bool found = false;
  bool from_aof = false;
  Origin origin;               // empty when another program wrote last
  bool complete = false;       // see Mark
  uint64_t kernel = 0;         // likewise
  std::string replication_id;  // empty: no replication can be continued
  int64_t offset = 0;
  uint64_t last_part_size = 0;  // without a torn end
  uint64_t boot = 0;            // see kept_boot.h; 0: none
  timelines::TimelineHistory history;
  bool had_wrong_checksum = false;
};

// Which flaws of an AOF a start accepts.
struct Tolerance {
  bool torn_end = false;
  bool wrong_checksum = false;
};

// The error names file, offset and reason.
Result<Restored> restore(const Sources& sources, Tolerance tolerance, dataset::LoadTarget& target,
                         const dataset::OnProgress& progress);

}  // namespace guccho::persistence
