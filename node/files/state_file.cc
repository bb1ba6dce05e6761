// Writing the spare, and exchanging it.
#include "node/files/state_file.h"

#include <fcntl.h>
#include <sys/stat.h>

#include <cerrno>
#include <cstdio>
#include <cstring>
#include <utility>

#include "node/base/directory_sync.h"
#include "node/files/file_access.h"

namespace guccho::files {
namespace {

constexpr int kOpenFlags = O_WRONLY | O_CLOEXEC | O_NOFOLLOW;
// Room beyond the text: for about a hundred more nodes.
constexpr off_t kReserveBytes = 16 << 10;
constexpr off_t kBlockBytes = 512;  // of st_blocks

// Whether `path` is the only name of the open file. Somebody may have removed it, or made a backup by a hard link.
bool is_only_name(const std::string& path, const Descriptor& file) {
  struct stat named{};
  struct stat opened{};
  return file && lstat(path.c_str(), &named) == 0 && fstat(file.get(), &opened) == 0 && named.st_ino == opened.st_ino &&
         named.st_dev == opened.st_dev && opened.st_nlink == 1;
}

// A failure here is no error: the text may fit all the same.
void reserve(const Descriptor& file) {
  struct stat now{};
  if (!file || fstat(file.get(), &now) != 0 || now.st_blocks * kBlockBytes >= now.st_size + kReserveBytes / 2) return;
  (void)fallocate(file.get(), FALLOC_FL_KEEP_SIZE, 0, now.st_size + kReserveBytes);
}

}  // namespace

StateFile::StateFile(std::string path) : path_(std::move(path)), spare_path_(path_ + ".spare") {}

Status StateFile::replace(std::string_view text) {
  Status done = outcome(open_spare() && write_spare(text) && exchange() && sync_directory());
  if (done) (void)open_spare();  // while there is room for it
  return done;
}

Status StateFile::check() {
  return outcome(open_spare() && pwrite(spare_.get(), "\n", 1, 0) == 1);
}

Status StateFile::outcome(bool done) const {
  if (done) return {};
  const std::string why = std::strerror(errno);
  return fail("cannot write '" + path_ + "': " + why);
}

bool StateFile::open_spare() {
  if (!is_only_name(spare_path_, spare_)) {
    // The directory may be another one of the same name.
    directory_.reset();
    directory_ = Descriptor(open(path_.substr(0, path_.rfind('/') + 1).c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
    if (!directory_) return false;
    spare_.reset();
    spare_ = Descriptor(open(spare_path_.c_str(), kOpenFlags));
    if (!is_only_name(spare_path_, spare_)) {
      unlink(spare_path_.c_str());
      spare_ = Descriptor(open(spare_path_.c_str(), kOpenFlags | O_CREAT | O_EXCL, new_file_mode()));
      if (!spare_) return false;
    }
    if (!current_) current_ = Descriptor(open(path_.c_str(), kOpenFlags));
    reserve(spare_);
    reserve(current_);
  }
  return directory_synced_ || sync_directory();
}

bool StateFile::write_spare(std::string_view text) {
  const auto size = static_cast<off_t>(text.size());
  for (off_t at = 0; at < size;) {
    const ssize_t written = pwrite(spare_.get(), text.data() + at, static_cast<size_t>(size - at), at);
    if (written < 0 && errno != EINTR) return false;
    if (written > 0) at += written;
  }
  // Only when it must be, since it gives the reserved room back.
  if (lseek(spare_.get(), 0, SEEK_END) != size && ftruncate(spare_.get(), size) != 0) return false;
  reserve(spare_);
  return fdatasync(spare_.get()) == 0;
}

bool StateFile::exchange() {
  directory_synced_ = false;
  const bool done = renameat2(AT_FDCWD, spare_path_.c_str(), AT_FDCWD, path_.c_str(), RENAME_EXCHANGE) == 0 ||
                    rename(spare_path_.c_str(), path_.c_str()) == 0;
  if (done) std::swap(current_, spare_);
  return done;
}

bool StateFile::sync_directory() {
  directory_synced_ = fsync_directory(directory_.get());
  return directory_synced_;
}

}  // namespace guccho::files
