// A client's stream: its place in the poller, its statistics, and which of its directions have ended.
#pragma once

#include <sys/epoll.h>

#include "node/net/stream.h"
#include "node/resp/buffer.h"
#include "node/runtime/worker/core/worker_state.h"

namespace guccho::runtime {

class ClientSocket {
 public:
  // Written in one turn of the loop: a fast reader would hold the worker until it has all of a large reply.
  static constexpr size_t kMostWritten = 256 * 1024;

  ClientSocket(WorkerState& home, net::Stream stream, EventHandler& handler);
  ~ClientSocket();
  ClientSocket(const ClientSocket&) = delete;
  ClientSocket& operator=(const ClientSocket&) = delete;

  const net::Stream& stream() const { return stream_; }
  net::Stream take_stream();
  // Tells the poller which events matter now.
  void watch(bool reads, bool may_send);
  bool watches_input() const { return (interest_ & EPOLLIN) != 0; }

  net::IoResult read(char* into, size_t most);
  // Writes up to `most` bytes from the front of `out`, and returns how many it has consumed.
  size_t write(resp::Buffer& out, size_t most);
  // `out` has a gap for `bytes` before its last two bytes. With `may_write`, the socket takes as much as it can
  // straight from `bytes`. Only the rest is copied.
  void fill_gap(resp::Buffer& out, std::string_view bytes, bool may_write);
  // Output is left that may leave.
  void note_unsent() { unsent_since_ = std::min(unsent_since_, home_.now()); }
  // The socket has taken nothing of the output since then.
  UnixMillis unsent_since() const { return unsent_since_; }

  // The client has closed its side. The kernel may still have input, and those commands still run.
  bool client_closed() const { return client_closed_; }
  // The last byte was read.
  bool input_ended() const { return input_ended_; }
  void note_hang_up(uint32_t events);
  void end_input() { client_closed_ = input_ended_ = true; }
  // Replies are discarded from now on.
  void end_output();

 private:
  void count_written(size_t bytes);

  WorkerState& home_;
  EventHandler& handler_;
  net::Stream stream_;
  UnixMillis unsent_since_ = UnixMillis::max();
  uint32_t interest_ = EPOLLIN;
  bool polled_ = true;
  bool client_closed_ = false;
  bool input_ended_ = false;
  bool output_ended_ = false;
};

}  // namespace guccho::runtime
