// Reading and writing whole stretches of a file.
#include "operator/transfer/store/spool.h"

#include <fcntl.h>
#include <fmt/format.h>

#include <cerrno>
#include <cstdlib>
#include <system_error>

namespace guccho::transfer {

std::unexpected<Error> file_error(std::string_view path) {
  return fail(fmt::format("{}: {}", path, std::generic_category().message(errno)));
}

std::string environment_variable(const char* name) {
  const char* value = std::getenv(name);
  return value != nullptr ? value : "";
}

bool write_all(int fd, uint64_t offset, std::string_view bytes) {
  while (!bytes.empty()) {
    const ssize_t count = ::pwrite(fd, bytes.data(), bytes.size(), static_cast<off_t>(offset));
    if (count < 0 && errno == EINTR) continue;
    if (count < 0) return false;
    bytes.remove_prefix(static_cast<size_t>(count));
    offset += static_cast<uint64_t>(count);
  }
  return true;
}

Status read_all(int fd, std::string_view path, const TakeBytes& take) {
  std::string chunk(size_t{128} << 10, '\0');
  for (off_t offset = 0;;) {
    const ssize_t count = ::pread(fd, chunk.data(), chunk.size(), offset);
    if (count < 0 && errno == EINTR) continue;
    if (count <= 0) return count == 0 ? Status() : file_error(path);
    if (Status taken = take({chunk.data(), static_cast<size_t>(count)}); !taken) return taken;
    offset += count;
  }
}

Status Spool::append(std::string_view bytes) {
  if (!file_) {
    std::string folder = environment_variable("TMPDIR");
    if (folder.empty()) folder = "/var/tmp";  // /tmp may lie in memory
    name_ = fmt::format("a temporary file in {} (TMPDIR)", folder);
    std::string path = folder + "/guccho-XXXXXX";
    file_ = Descriptor(::mkostemp(path.data(), O_CLOEXEC));
    if (!file_) return file_error(name_);
    ::unlink(path.c_str());
  }
  if (!write_all(file_.get(), size_, bytes)) return file_error(name_);
  size_ += bytes.size();
  return {};
}

Result<std::string> Spool::part(uint64_t offset, size_t size) const {
  std::string bytes(size, '\0');
  for (size_t done = 0; done < size;) {
    const ssize_t count = ::pread(file_.get(), bytes.data() + done, size - done, static_cast<off_t>(offset + done));
    if (count < 0 && errno == EINTR) continue;
    if (count <= 0) return file_error(name_);
    done += static_cast<size_t>(count);
  }
  return bytes;
}

Status Spool::read(const TakeBytes& take) const {
  return file_ ? read_all(file_.get(), name_, take) : Status();
}

}  // namespace guccho::transfer
