// The lines below a memory limit, at each of which the node takes one more measure. docs/memory.md explains them.
#pragma once

#include <algorithm>
#include <cstdint>

#include "node/base/time.h"

namespace guccho {

// So long a command waits for memory before the node refuses it.
inline constexpr Millis kLongestMemoryWait{4000};

// All in bytes of memory that the kernel cannot take back by itself. All are 0 without a limit.
struct MemoryLines {
  uint64_t limit = 0;
  uint64_t ceiling = 0;  // the rest is for the program's code, page tables and growth that was not measured yet
  uint64_t stop = 0;     // writers wait above it
  uint64_t evict = 0;    // buffers above it cost keys of a cache, and writers slow down
  uint64_t tight = 0;    // the node compacts its memory and gives free pages back
  uint64_t rest = 0;     // data and lasting overhead end here
  uint64_t band = 0;     // the distance between two lines

  static constexpr MemoryLines of(uint64_t limit) {
    constexpr uint64_t kMiB = uint64_t{1} << 20;
    const uint64_t ceiling = limit - std::min(12 * kMiB + limit / 64, limit / 4);
    const uint64_t band = std::min(limit / 32, 32 * kMiB);
    return {.limit = limit,
            .ceiling = ceiling,
            .stop = ceiling - band,
            .evict = ceiling - 2 * band,
            .tight = ceiling - 3 * band,
            .rest = ceiling - 4 * band,
            .band = band};
  }
};

}  // namespace guccho
