// Reads up to a limit.
#include "node/files/text_file.h"

#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <utility>

namespace guccho::files {

Result<std::string> read_text(int fd) {
  const std::string too_large =
      "it has more than " + std::to_string(kMostTextBytes >> 20) + " MiB, too much for a text";
  struct stat status{};
  if (fstat(fd, &status) == 0 && std::cmp_greater(status.st_size, kMostTextBytes)) return fail(too_large);
  std::string text;
  char chunk[65536];
  for (;;) {
    const ssize_t n = ::read(fd, chunk, sizeof chunk);
    if (n < 0 && errno == EINTR) continue;
    if (n < 0) return fail(std::strerror(errno));
    if (n == 0) return text;
    // A pipe or a device tells no size.
    if (text.size() + static_cast<size_t>(n) > kMostTextBytes) return fail(too_large);
    text.append(chunk, static_cast<size_t>(n));
  }
}

}  // namespace guccho::files
