// The system calls behind page_cache.h.
#include "node/files/page_cache.h"

#include <fcntl.h>

#include <cerrno>
#include <cstring>

#include "node/base/memory_limit.h"

namespace guccho::files {

void drop_cached_pages(int fd, uint64_t end) {
  posix_fadvise(fd, 0, static_cast<off_t>(end), POSIX_FADV_DONTNEED);
}

Status pace_temporary_file(int fd, uint64_t offset, uint64_t bytes) {
  if (memory_limit() == 0 || !ends_stretch(offset, bytes)) return {};
  const bool begun = sync_file_range(fd, 0, 0, SYNC_FILE_RANGE_WAIT_BEFORE | SYNC_FILE_RANGE_WRITE) == 0;
  if (!begun && errno != ENOSYS && errno != EINVAL) return fail(std::strerror(errno));
  drop_cached_pages(fd);
  return {};
}

}  // namespace guccho::files
