// The system calls behind disk.h.
#include "node/files/disk.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/statvfs.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <filesystem>

#include "node/base/directory_sync.h"
#include "node/base/memory_limit.h"
#include "node/files/file_access.h"
#include "node/files/page_cache.h"

namespace guccho::files {
namespace {

std::unexpected<Error> cannot(std::string_view verb, const std::string& path) {
  return fail(fmt::format("cannot {} '{}': {}", verb, path, std::strerror(errno)));
}

Status checked(bool done, std::string_view verb, const std::string& path) {
  return done ? Status() : Status(cannot(verb, path));
}

uint64_t reserve_of(const struct statvfs& space) {
  return std::min(kFreeBytes, uint64_t{space.f_blocks} * space.f_frsize / 8);
}

class SystemFile final : public File {
 public:
  SystemFile(Descriptor file, std::string path) : file_(std::move(file)), path_(std::move(path)) {}
  ~SystemFile() override {
    if (appended_ >= kCacheStretch) drop_cached_pages(file_.get());
  }

  Status append(std::string_view bytes) override {
    if (Status s = take_room(bytes.size()); !s) return s;
    // The last page stays, or the next write would have to read it from the disk.
    if (ends_stretch(appended_, bytes.size()) && appended_ >= kStretch) {
      drop_cached_pages(file_.get(), appended_ / kStretch * kStretch);
    }
    appended_ += bytes.size();
    while (!bytes.empty()) {
      const ssize_t n = ::write(file_.get(), bytes.data(), bytes.size());
      if (n < 0 && errno != EINTR) return cannot("write", path_);
      if (n > 0) bytes.remove_prefix(static_cast<size_t>(n));
    }
    return {};
  }

  Status truncate(uint64_t size) override {
    return checked(ftruncate(file_.get(), static_cast<off_t>(size)) == 0, "truncate", path_);
  }

  Status sync() override {
    Status synced = checked(fdatasync(file_.get()) == 0, "sync", path_);
    if (!synced) drop_cached_pages(file_.get());
    return synced;
  }

  // The wait for the last stretch takes its errors away from sync(), so they count here.
  Status begin_writeback() override {
    const bool begun = sync_file_range(file_.get(), 0, 0, SYNC_FILE_RANGE_WAIT_BEFORE | SYNC_FILE_RANGE_WRITE) == 0;
    return checked(begun || errno == ENOSYS || errno == EINVAL, "sync", path_);
  }

  Status check_room() override {
    const auto is_short = [this] { return free_ < reserve_ + reserve_ / 2; };
    if (is_short()) look_at_room();
    return is_short() ? no_room() : Status();
  }

 private:
  // So much is written between two looks at the free space. A small file, such as a manifest, needs none.
  static constexpr uint64_t kStretch = 256 * 1024;

  Status take_room(uint64_t bytes) {
    since_look_ += bytes;
    if (since_look_ >= kStretch || free_ < reserve_ + bytes) look_at_room();
    if (free_ < reserve_ + bytes) return no_room();
    free_ -= bytes;
    return {};
  }

  void look_at_room() {
    since_look_ = 0;
    struct statvfs space{};
    if (fstatvfs(file_.get(), &space) != 0 || space.f_blocks == 0) return;
    free_ = uint64_t{space.f_bavail} * space.f_frsize;
    reserve_ = reserve_of(space);
  }

  Status no_room() const {
    return fail(
        fmt::format("cannot write '{}': No space left on device (data files leave {} MB free)", path_, reserve_ >> 20));
  }

  const Descriptor file_;
  const std::string path_;
  uint64_t free_ = UINT64_MAX;
  uint64_t reserve_ = 0;
  uint64_t since_look_ = 0;
  uint64_t appended_ = 0;
};

class SystemDisk final : public Disk {
 public:
  Result<std::unique_ptr<File>> create(const std::string& path) override { return open_with(path, O_CREAT | O_EXCL); }
  Result<std::unique_ptr<File>> open(const std::string& path) override { return open_with(path, 0); }
  Status rename(const std::string& from, const std::string& to) override {
    return checked(std::rename(from.c_str(), to.c_str()) == 0, "replace", to);
  }
  Status remove(const std::string& path) override {
    return checked(!may_exist(path) || unlink(path.c_str()) == 0, "remove", path);
  }
  Status make_directory(const std::string& path) override {
    return checked(mkdir(path.c_str(), new_directory_mode()) == 0 || errno == EEXIST, "make", path);
  }
  Status sync_directory(const std::string& path) override {
    const Descriptor directory(::open(path.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
    return checked(directory && fsync_directory(directory.get()), "sync", path);
  }

 private:
  static Result<std::unique_ptr<File>> open_with(const std::string& path, int flags) {
    Descriptor file(::open(path.c_str(), O_WRONLY | O_APPEND | O_CLOEXEC | flags, new_file_mode()));
    if (!file) return cannot("write", path);
    return std::make_unique<SystemFile>(std::move(file), path);
  }
};

}  // namespace

Disk& system_disk() {
  static SystemDisk disk;
  return disk;
}

Result<Readable> open_for_reading(const std::string& path) {
  Descriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  struct stat facts{};
  if (!file || fstat(file.get(), &facts) != 0) return cannot("read", path);
  return Readable{std::move(file), static_cast<uint64_t>(facts.st_size), path};
}

Result<size_t> read_at(int fd, uint64_t offset, char* into, size_t size) {
  if (offset != 0 && memory_limit() != 0 && ends_stretch(offset, size)) drop_cached_pages(fd, offset);
  for (;;) {
    const ssize_t n = pread(fd, into, size, static_cast<off_t>(offset));
    if (n >= 0) return static_cast<size_t>(n);
    if (errno != EINTR) return fail(fmt::format("offset {}: {}", offset, std::strerror(errno)));
  }
}

bool may_exist(const std::string& path) {
  struct stat facts{};
  return lstat(path.c_str(), &facts) == 0 || errno != ENOENT;
}

std::string path_to_keep(const std::string& path) {
  for (int number = 1;; ++number) {
    std::string kept = fmt::format("{}.kept-{}", path, number);
    struct stat facts{};
    // Where the directory cannot be read, the caller's write fails and names the reason.
    if (lstat(kept.c_str(), &facts) != 0) return kept;
  }
}

Result<std::vector<std::string>> list_directory(const std::string& path) {
  std::vector<std::string> names;
  if (!may_exist(path)) return names;
  std::error_code error;
  for (std::filesystem::directory_iterator at(path, error); !error && at != end(at); at.increment(error)) {
    names.push_back(at->path().filename());
  }
  if (error) return fail(fmt::format("cannot list '{}': {}", path, error.message()));
  std::ranges::sort(names);
  return names;
}

std::optional<Space> space_at(const std::string& path) {
  struct statvfs space{};
  if (statvfs(path.c_str(), &space) != 0 || space.f_blocks == 0) return std::nullopt;
  const uint64_t free = uint64_t{space.f_bavail} * space.f_frsize;
  return Space{uint64_t{space.f_blocks} * space.f_frsize, free - std::min(free, reserve_of(space) * 3 / 2)};
}

int open_lock_file(const std::string& path) {
  const int fd = ::open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, new_file_mode());
  if (fd >= 0 || errno != EACCES) return fd;
  const int of_other_user = ::open(path.c_str(), O_RDONLY | O_CLOEXEC);
  errno = EACCES;
  return of_other_user;
}

Result<Descriptor> lock_name(const std::string& path) {
  const std::string name = path + ".lock";
  Descriptor lock(open_lock_file(name));
  if (!lock) return cannot("write", name);
  if (flock(lock.get(), LOCK_EX | LOCK_NB) == 0) return lock;
  return fail(fmt::format("'{}' is in use by another node process (give each node a directory of its own)", path));
}

}  // namespace guccho::files
