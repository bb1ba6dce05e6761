// Every change to a data file goes through this interface, so that a test can record the changes and make each state
// that a power cut may leave. Errors name the path and the system's reason.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "node/base/descriptor.h"
#include "node/base/result.h"

namespace guccho::files {

// What data files leave free, for nodes.conf and for other programs. Of a small file system they leave an eighth.
inline constexpr uint64_t kFreeBytes = uint64_t{64} << 20;

// A file that grows at its end.
class File {
 public:
  virtual ~File() = default;
  // After an error a part of the bytes may be in the file.
  virtual Status append(std::string_view bytes) = 0;
  virtual Status truncate(uint64_t size) = 0;
  // Never try again after an error: the kernel may have dropped the pages, and the next call would succeed. An error
  // also empties the file's cache, so that a restart does not build on bytes that the disk lacks.
  virtual Status sync() = 0;
  // Lets the disk begin with what was appended, so that sync() has little left to do. Promises nothing.
  virtual Status begin_writeback() = 0;
  // Fails while less than one and a half times kFreeBytes is free: append() is about to fail.
  virtual Status check_room() = 0;
};

// Any thread.
class Disk {
 public:
  virtual ~Disk() = default;
  // Fails when the name exists.
  virtual Result<std::unique_ptr<File>> create(const std::string& path) = 0;
  virtual Result<std::unique_ptr<File>> open(const std::string& path) = 0;
  virtual Status rename(const std::string& from, const std::string& to) = 0;
  // These two succeed when there is nothing to do.
  virtual Status remove(const std::string& path) = 0;
  virtual Status make_directory(const std::string& path) = 0;
  virtual Status sync_directory(const std::string& path) = 0;
};

Disk& system_disk();

// ---- what changes no data ----

struct Readable {
  Descriptor descriptor;
  uint64_t size = 0;
  std::string path;
};
Result<Readable> open_for_reading(const std::string& path);
// 0 at the end of the file. Under a memory limit, the pages before `offset` leave the cache from time to time.
Result<size_t> read_at(int fd, uint64_t offset, char* into, size_t size);
// False only when it is certain that there is no such file.
bool may_exist(const std::string& path);
// The first of PATH.kept-1, PATH.kept-2 and so on that is free: for a file that must make way and not be lost.
std::string path_to_keep(const std::string& path);
// Sorted; none when the directory does not exist.
Result<std::vector<std::string>> list_directory(const std::string& path);
struct Space {
  uint64_t total = 0;
  uint64_t spare = 0;  // what can be written before check_room() fails
};
// Of the file system that has this path. Returns nullopt if it does not tell.
std::optional<Space> space_at(const std::string& path);
// Returns a descriptor for flock(), or -1 with errno. A file that another user has left is opened only for reading.
int open_lock_file(const std::string& path);
// Locks PATH.lock until the descriptor is closed.
Result<Descriptor> lock_name(const std::string& path);

}  // namespace guccho::files
