// Receiving the payload of a full sync.
#include "node/replication/transfer.h"

#include <unistd.h>

#include <cerrno>
#include <cstring>

#include "node/files/page_cache.h"

namespace guccho::replication {
namespace {

constexpr size_t kMostHeader = 64 * 1024;

}  // namespace

Transfer::~Transfer() {
  close(fd_);
}

Result<bool> Transfer::take(resp::Buffer& in) {
  while (!frame_) {
    const std::string_view bytes = in.view();
    const size_t end = bytes.find('\n');
    if (end == std::string_view::npos) {
      if (bytes.size() > kMostHeader) return fail("the transfer's header has no end");
      return false;
    }
    std::string line(bytes.substr(0, end));
    in.consume(end + 1);
    if (line.ends_with('\r')) line.pop_back();
    if (line.empty()) continue;  // a primary that prepares a transfer keeps the link alive with newlines
    const Result<net::SnapshotFrame> frame = net::SnapshotFrame::of_header(line);
    if (!frame) return std::unexpected(frame.error());
    frame_ = *frame;
  }
  const auto [bytes, consumed, is_last] = frame_->next(in.view());
  if (Status s = write(bytes); !s) return std::unexpected(s.error());
  if (Status s = files::pace_temporary_file(fd_, bytes_, bytes.size()); !s) {
    return fail("cannot write the spool file: " + s.error().text);
  }
  bytes_ += bytes.size();
  in.consume(consumed);
  return is_last;
}

Status Transfer::write(std::string_view bytes) {
  while (!bytes.empty()) {
    const ssize_t n = ::write(fd_, bytes.data(), bytes.size());
    if (n < 0 && errno == EINTR) continue;
    if (n < 0) return fail(std::string("cannot write the spool file: ") + std::strerror(errno));
    bytes.remove_prefix(static_cast<size_t>(n));
  }
  return {};
}

}  // namespace guccho::replication
