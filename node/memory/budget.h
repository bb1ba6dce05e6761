// How the memory limit is shared between data and everything else. docs/memory.md has the rules.
#pragma once

#include <array>
#include <cstdint>
#include <optional>

#include "node/base/memory_lines.h"
#include "node/base/time.h"

namespace guccho::memory {

// One look at the node, in bytes.
struct Usage {
  uint64_t taken = 0;     // all that counts against the limit, as the kernel measured it
  uint64_t promised = 0;  // granted to requests and replies, and not resident yet
  // Parts of `taken`. The rest of it is overhead that lasts.
  uint64_t data = 0;
  uint64_t holes = 0;    // fragmentation that compaction has not tried yet
  uint64_t buffers = 0;  // of clients, sockets, queues, scripts and loads
  uint64_t unsent = 0;   // writes that replicas or files still need: the log beyond the backlog, and snapshots

  uint64_t wanted = 0;         // by the largest request that evictions are to make room for
  uint64_t largest_value = 0;  // in one piece
};

struct Orders {
  uint64_t data_limit = 0;  // acts as maxmemory does
  uint64_t evict_to = 0;    // lower while buffers or a request need room; it refuses no write
  uint64_t write_line = 0;  // writers wait above it
  uint64_t overhead = 0;
  bool refuse_writes = false;   // writers have waited for kLongestMemoryWait
  bool unsent_is_high = false;  // so every write takes memory, also one that deletes
};

class Budget {
 public:
  // `lines` has a limit.
  Orders step(Instant now, const MemoryLines& lines, const Usage& usage);

 private:
  // The extremes of half a second. Counters lag behind the kernel's, so one look could take a burst for overhead.
  struct Period {
    uint64_t least_overhead = UINT64_MAX;
    uint64_t most_wanted = 0;
  };
  Period note_period(Instant now, const Usage& usage);
  uint64_t next_write_line(Instant now, const MemoryLines& lines, const Usage& usage, bool paced);

  std::array<Period, 2> periods_;  // this one and the one before
  Instant period_end_{};
  Instant last_step_{};
  uint64_t write_line_ = UINT64_MAX;
  std::optional<Instant> closed_since_;
};

}  // namespace guccho::memory
