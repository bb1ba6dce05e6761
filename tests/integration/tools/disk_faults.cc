// For LD_PRELOAD: faults of a node's files. The file that GUCCHO_DISK_FAULT names is read at each call, and says
//   ACTION CALL PATTERN [N]
// ACTION is fail, skip (reports success), slow (by 0.6 s), hang (while the file exists), or kill (the process, before
// the Nth such call). CALL is write, sync, rename, unlink or *. PATTERN is for the last part of the path. Only slow
// hits nodes.conf.
#include <fcntl.h>
#include <fnmatch.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <atomic>
#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <fstream>
#include <optional>
#include <string>

namespace {

// What the call returns instead of being made.
std::optional<int> fault(const std::string& call, const std::string& path) {
  static const char* const control = std::getenv("GUCCHO_DISK_FAULT");
  static std::atomic<int> count{0};
  const bool is_data = path.contains("appendonly") || path.contains("dump.rdb") || path.contains("set-aside");
  if (control == nullptr || !(is_data || path.contains("nodes.conf"))) return std::nullopt;
  std::string action;
  std::string calls;
  std::string pattern;
  int nth = 0;
  std::ifstream(control) >> action >> calls >> pattern >> nth;
  const std::string name = path.substr(path.rfind('/') + 1);
  if ((calls != "*" && calls != call) || fnmatch(pattern.c_str(), name.c_str(), 0) != 0) return std::nullopt;
  if (action == "slow") usleep(600'000);
  if (!is_data) return std::nullopt;
  if (action == "skip") return 0;
  if (action == "fail") {
    errno = EIO;
    return -1;
  }
  if (action == "kill" && ++count == nth) {
    dprintf(STDERR_FILENO, "killed before: %s %s\n", call.c_str(), name.c_str());
    raise(SIGKILL);
  }
  while (action == "hang" && access(control, F_OK) == 0) usleep(10'000);
  return std::nullopt;
}

std::string path_of(int fd) {
  std::string path(4096, '\0');
  const ssize_t length = readlink(("/proc/self/fd/" + std::to_string(fd)).c_str(), path.data(), path.size());
  return path.substr(0, length < 0 ? 0 : static_cast<size_t>(length));
}

template <class... Arguments>
long unless(std::optional<int> instead, long number, Arguments... arguments) {
  return instead ? *instead : syscall(number, arguments...);
}

}  // namespace

extern "C" {

ssize_t write(int fd, const void* bytes, size_t size) {
  return unless(fault("write", path_of(fd)), SYS_write, fd, bytes, size);
}
int fsync(int fd) {
  return static_cast<int>(unless(fault("sync", path_of(fd)), SYS_fsync, fd));
}
int fdatasync(int fd) {
  return static_cast<int>(unless(fault("sync", path_of(fd)), SYS_fdatasync, fd));
}
int rename(const char* from, const char* to) noexcept {
  return static_cast<int>(unless(fault("rename", to), SYS_renameat2, AT_FDCWD, from, AT_FDCWD, to, 0));
}
int unlink(const char* path) noexcept {
  return static_cast<int>(unless(fault("unlink", path), SYS_unlinkat, AT_FDCWD, path, 0));
}
}
