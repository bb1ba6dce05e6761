// Reads, writes and the poller.
#include "node/runtime/worker/connection/client_socket.h"

#include <sys/socket.h>

#include "node/base/copy.h"

namespace guccho::runtime {

ClientSocket::ClientSocket(WorkerState& home, net::Stream stream, EventHandler& handler)
    : home_(home), handler_(handler), stream_(std::move(stream)) {
  home_.poller().add(stream_.fd(), interest_, handler_);
}

ClientSocket::~ClientSocket() {
  if (stream_.is_open()) home_.poller().remove(stream_.fd());
}

net::Stream ClientSocket::take_stream() {
  home_.poller().remove(stream_.fd());
  return std::move(stream_);
}

void ClientSocket::watch(bool reads, bool may_send) {
  if (!stream_.is_open()) return;
  uint32_t want = 0;
  if (reads) {
    want |= EPOLLIN;
  } else if (!client_closed_) {
    want |= EPOLLRDHUP;
  }
  if (may_send || (stream_.wants_write() && !output_ended_)) want |= EPOLLOUT;
  // epoll reports a broken socket in every turn, even with no interest.
  const bool polled = want != 0 || !output_ended_;
  if (want == interest_ && polled == polled_) return;
  interest_ = want;
  if (!polled) {
    home_.poller().remove(stream_.fd());
  } else if (polled_) {
    home_.poller().modify(stream_.fd(), interest_, handler_);
  } else {
    home_.poller().add(stream_.fd(), interest_, handler_);
  }
  polled_ = polled;
}

net::IoResult ClientSocket::read(char* into, size_t most) {
  const net::IoResult r = stream_.read(into, most);
  if (r.status != net::IoStatus::kDone) return r;
  home_.stats().reads.add();
  home_.stats().net_input_bytes.add(r.bytes);
  return r;
}

void ClientSocket::count_written(size_t bytes) {
  unsent_since_ = UnixMillis::max();
  home_.stats().writes.add();
  home_.stats().net_output_bytes.add(bytes);
}

size_t ClientSocket::write(resp::Buffer& out, size_t most) {
  size_t consumed = 0;
  while (!out.empty() && consumed < most) {
    const std::string_view bytes = out.view().substr(0, most - consumed);
    net::IoResult r = output_ended_ ? net::IoResult{net::IoStatus::kClosed} : stream_.write(bytes);
    if (r.status == net::IoStatus::kWouldBlock) break;
    if (r.status == net::IoStatus::kDone) [[likely]] {
      count_written(r.bytes);
    } else {
      end_output();
      r.bytes = bytes.size();
    }
    out.consume(r.bytes);
    consumed += r.bytes;
  }
  return consumed;
}

void ClientSocket::fill_gap(resp::Buffer& out, std::string_view bytes, bool may_write) {
  const size_t before = out.size() - bytes.size() - 2;
  size_t written = 0;
  if (may_write && !output_ended_ && before < kMostWritten) {
    const std::string_view part = bytes.size() <= kMostWritten ? bytes : bytes.substr(0, kMostWritten - before);
    // The next write() meets an error again.
    written = stream_.write(out.view().substr(0, before), part, part.size() == bytes.size() ? "\r\n" : "").bytes;
  }
  const size_t skipped = std::min(written - std::min(written, before), bytes.size());
  copy_bytes(bytes.substr(skipped), const_cast<char*>(out.data()) + before + skipped);
  if (written == 0) return;
  out.consume(written);
  count_written(written);
}

void ClientSocket::note_hang_up(uint32_t events) {
  client_closed_ = true;
  output_ended_ |= (events & (EPOLLHUP | EPOLLERR)) != 0;
}

void ClientSocket::end_output() {
  if (std::exchange(output_ended_, true)) return;
  client_closed_ = true;
  // After any failure, reads now come to an end behind the bytes that have arrived.
  shutdown(stream_.fd(), SHUT_RDWR);
}

}  // namespace guccho::runtime
