// A file without a name in $TMPDIR, or in /var/tmp: for bytes that must not wait in memory.
#pragma once

#include <string>
#include <string_view>

#include "node/base/descriptor.h"
#include "operator/transfer/store/store.h"

namespace guccho::transfer {

class Spool {
 public:
  // The first bytes make the file.
  Status append(std::string_view bytes);
  uint64_t size() const { return size_; }
  // Exactly these bytes, which must be there.
  Result<std::string> part(uint64_t offset, size_t size) const;
  Status read(const TakeBytes& take) const;

 private:
  Descriptor file_;
  std::string name_;
  uint64_t size_ = 0;
};

// With the reason of errno.
std::unexpected<Error> file_error(std::string_view path);
// False with errno set.
bool write_all(int fd, uint64_t offset, std::string_view bytes);
Status read_all(int fd, std::string_view path, const TakeBytes& take);

// Empty: it is not set.
std::string environment_variable(const char* name);

}  // namespace guccho::transfer
