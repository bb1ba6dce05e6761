// For LD_PRELOAD: holds a thread after a call, as a busy machine may, so that a test decides which thread wins a race.
// The folder that GUCCHO_THREAD_STALLS names is read at each call. Its files say what happens:
//   listen    a thread that has called listen() sleeps for 0.2 s whenever it has woken another thread
//   connect   a thread that has called connect() makes the file `held`, and waits until `connect` is gone
#include <fcntl.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <filesystem>
#include <string>
#include <system_error>

namespace {

constexpr useconds_t kStallMicros = 200'000;
constexpr useconds_t kPollMicros = 5'000;

thread_local bool has_listened = false;

std::string path_of(const char* name) {
  static const char* const folder = std::getenv("GUCCHO_THREAD_STALLS");
  return folder == nullptr ? std::string() : std::string(folder) + "/" + name;
}

bool is_ordered(const char* name) {
  return access(path_of(name).c_str(), F_OK) == 0;
}

bool is_eventfd(int fd) {
  std::error_code ignored;
  return std::filesystem::read_symlink("/proc/self/fd/" + std::to_string(fd), ignored) == "anon_inode:[eventfd]";
}

}  // namespace

extern "C" {

ssize_t write(int fd, const void* bytes, size_t size) {
  const ssize_t result = syscall(SYS_write, fd, bytes, size);
  const int error = errno;
  if (has_listened && is_ordered("listen") && is_eventfd(fd)) usleep(kStallMicros);
  errno = error;
  return result;
}

int listen(int fd, int backlog) noexcept {
  has_listened = is_ordered("listen");
  return static_cast<int>(syscall(SYS_listen, fd, backlog));
}

int connect(int fd, const sockaddr* address, socklen_t size) {
  const auto result = static_cast<int>(syscall(SYS_connect, fd, address, size));
  const int error = errno;
  if (is_ordered("connect")) close(creat(path_of("held").c_str(), S_IRUSR | S_IWUSR));
  while (is_ordered("connect")) usleep(kPollMicros);
  errno = error;
  return result;
}
}
