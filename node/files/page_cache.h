// Keeping data files out of the page cache, which counts against a container's memory limit. The kernel cannot take a
// page back before it is on disk.
#pragma once

#include <cstdint>

#include "node/base/result.h"

namespace guccho::files {

// Readers and writers give pages back in stretches of so many bytes.
inline constexpr uint64_t kCacheStretch = uint64_t{4} << 20;

// Whether a stretch ends among the `bytes` from `offset` on.
constexpr bool ends_stretch(uint64_t offset, uint64_t bytes) {
  return offset / kCacheStretch != (offset + bytes) / kCacheStretch;
}

// Drops the clean pages before `end`, and lets the disk begin with the dirty ones. Does not wait for the disk, and
// takes no error away from a later sync. An `end` of 0 is the end of the file.
void drop_cached_pages(int fd, uint64_t end = 0);

// After `bytes` were written at `offset` of a temporary file. Under a memory limit, waits until at most two stretches
// are not on disk. Without one, the file may stay in the cache for its short life.
Status pace_temporary_file(int fd, uint64_t offset, uint64_t bytes);

}  // namespace guccho::files
