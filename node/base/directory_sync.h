// Makes the names in a directory durable.
#pragma once

#include <unistd.h>

#include <cerrno>

namespace guccho {

// False, with errno set, when it failed. Some file systems, such as SMB shares, cannot sync a directory at all. Like
// Redis, we go on there.
inline bool fsync_directory(int directory) {
  return ::fsync(directory) == 0 || errno == EINVAL || errno == EBADF;
}

}  // namespace guccho
