// The payload of a full sync on its way in: a header line with its length or the mark that ends it, then an RDB. It is
// spooled to a nameless file, so that it can be checked as a whole before data is given up for it.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "node/base/result.h"
#include "node/net/psync.h"
#include "node/resp/buffer.h"

namespace guccho::replication {

class Transfer {
 public:
  // Takes a file to write to, and closes it in the end.
  explicit Transfer(int fd) : fd_(fd) {}
  ~Transfer();
  Transfer(const Transfer&) = delete;
  Transfer& operator=(const Transfer&) = delete;

  // Takes what is in the buffer; true once the payload is complete. What follows it stays in the buffer. Errors name
  // what is wrong with the header, or with the file.
  Result<bool> take(resp::Buffer& in);

  int fd() const { return fd_; }
  // Of the payload, without the mark.
  uint64_t bytes() const { return bytes_; }
  // Its whole length; 0 when the primary did not tell it.
  uint64_t announced_bytes() const { return frame_ ? frame_->length() : 0; }

 private:
  Status write(std::string_view bytes);

  const int fd_;
  std::optional<net::SnapshotFrame> frame_;
  uint64_t bytes_ = 0;
};

}  // namespace guccho::replication
