// Events of the socket, replies that come from elsewhere, and flushing.
#include "node/runtime/worker/connection/connection.h"

#include <algorithm>

#include "node/base/clock.h"
#include "node/commands/connection/client_text.h"
#include "node/net/sockets.h"
#include "node/runtime/worker/connection/connection_table.h"

namespace guccho::runtime {

Connection::Connection(WorkerState& home, const Uses& uses, net::Stream stream)
    : socket(home, std::move(stream), *this), home_(home), uses_(uses) {
  fd = socket.stream().fd();
  tls = socket.stream().is_tls();
}

void Connection::on_events(uint32_t events) {
  // A connection that is processing runs a script, and this is a turn within its turn.
  if (closing_ || requests.processing()) return;
  if ((events & (EPOLLHUP | EPOLLERR | EPOLLRDHUP)) != 0) [[unlikely]] {
    socket.note_hang_up(events);
    stop_waiting();
    events |= EPOLLIN;
  }
  if ((events & EPOLLOUT) != 0) {
    if (socket.stream().wants_write() && replies.ready().empty() && !socket.input_ended()) requests.read_input();
    uses_.connections.schedule(*this);
    if (hold_ == Hold::kPartition && !closing_) update_interest();
  }
  if ((events & EPOLLIN) != 0) {
    // Held: leave the bytes to the kernel, whose window then holds the client back.
    if (!reads()) return update_interest();
    requests.read_input();
  }
}

void Connection::fill_reply(uint64_t sequence, std::string_view bytes) {
  if (bytes.size() > RequestReader::kBigArgument || memory_pressure() == Pressure::kFull) [[unlikely]] {
    if (replies.bytes() + bytes.size() > RequestReader::kBigArgument && !make_room_for(bytes.size())) return;
  }
  place_reply(sequence, bytes, ReplyOrder::Source::kKept);
}

void Connection::take_reply(uint64_t sequence, std::string_view bytes) {
  place_reply(sequence, bytes, ReplyOrder::Source::kSpent);
}

void Connection::place_reply(uint64_t sequence, std::string_view bytes, ReplyOrder::Source source) {
  if (const size_t most = std::min(kMostRouted, reply_allowance()); router && window * bytes.size() > most) {
    window = static_cast<uint32_t>(std::max<size_t>(1, most / bytes.size()));
  } else if (window < kMaxOutstanding && hold_ == Hold::kDrain) {
    ++window;
  }
  if (!replies.fill(sequence, bytes, source)) return;
  if (!has_outstanding() && hold_ == Hold::kDrain) {
    // Another worker's invalidations come right behind its replies, and must precede the next command.
    const bool awaits_news = tracking && source == ReplyOrder::Source::kSpent;
    if (awaits_news) hold_ = Hold::kExclusive;
    awaits_news ? uses_.connections.release_later(id) : release();
  }
  uses_.connections.schedule(*this);
}

void Connection::push_output(std::string_view bytes) {
  if (muted() || (bytes.size() > replies.ready().spare() && !make_room_for(bytes.size()))) return;
  replies.target().append(bytes);
  uses_.connections.schedule(*this);
}

void Connection::push_message(std::string_view bytes) {
  if (requests.is_interrupted()) return static_cast<void>(late_messages_.append(bytes));
  if (bytes.size() > replies.ready().spare() && !make_room_for(bytes.size())) return;
  replies.ready().append(bytes);
  uses_.connections.schedule(*this);
}

void Connection::push_behind_replies(std::string_view bytes) {
  if (!has_outstanding() || requests.is_interrupted()) return push_message(bytes);
  replies.tail().append(bytes);
}

void Connection::release() {
  hold_ = Hold::kNone;
  // That of the one command without a reply, if it was held, is over with it.
  if (reply_mode == commands::ReplyMode::kSkipThis) reply_mode = commands::ReplyMode::kOn;
  requests.process();
  // The flush that process() scheduled sends the reply. Watching for writes until then would cost two system calls.
  if (!socket.watches_input()) update_interest();
}

// The output gate keeps the replies of a pipeline that waits for a partition. Its socket would be writable in each turn.
void Connection::update_interest() {
  const bool has_output = durability.waiting == 0 ? !replies.ready().empty() : durability.cleared != 0;
  socket.watch(reads(), has_output && !(hold_ == Hold::kPartition && in_flush_list));
}

bool Connection::flush(size_t most) {
  const size_t sent = socket.write(replies.ready(), most);
  durability.cleared -= std::min(durability.cleared, sent);
  if (!replies.ready().empty() && durability.waiting == 0) socket.note_unsent();
  requests.room().release_if_answered();
  // The empty buffers of thousands of clients add up before the next periodic check.
  if (memory_pressure() != Pressure::kNone && hold_ == Hold::kNone && !requests.processing()) [[unlikely]] {
    requests.query().shrink(RequestReader::kSmallRead);
    replies.ready().shrink(RequestReader::kSmallRead);
  }
  if (replies.ready().capacity() > reply_allowance() && hold_ != Hold::kOutput) [[unlikely]]
    replies.ready().shrink(0);
  if (hold_ == Hold::kOutput && replies.ready().size() < most_output() / 2) {
    hold_ = Hold::kExclusive;
    uses_.connections.release_later(id);
  }
  if (replies.ready().empty() && close_after_reply && !has_outstanding()) return false;
  if (socket.client_closed()) [[unlikely]] {
    if (socket.input_ended() && hold_ == Hold::kNone && !has_outstanding() && replies.ready().empty()) return false;
    stop_waiting();
  }
  update_interest();
  return true;
}

void Connection::close_soon() {
  if (closing_) return;
  closing_ = true;
  if (blocked_state) blocked_state->end();
  uses_.connections.closed().push_back(id);
}

bool Connection::at_rest() const {
  if (closing_ || requests.processing() || hold_ != Hold::kNone || has_outstanding() || !replies.ready().empty() ||
      !requests.is_empty())
    return false;
  if (internal || transaction.active || !transaction.watched_keys.empty()) return false;
  return !socket.stream().has_buffered_input() && !net::has_unread_input(socket.stream().fd());
}

net::Stream Connection::take_stream(std::string& unsent, std::string& unread) {
  unsent.assign(replies.ready().view());
  unread.assign(requests.query().view());
  replies.ready().clear();
  requests.query().clear();
  return socket.take_stream();
}

void Connection::update_usage() {
  query_buffer_used = requests.query().size();
  query_buffer_free = requests.spare_bytes();
  output_buffer_used = replies.ready().size();
  output_queue_length = replies.outstanding().size();
  output_queue_bytes = replies.outstanding().bytes();
}

// Beside what CLIENT LIST shows of it, room in the output buffer.
size_t Connection::memory() {
  update_usage();
  return commands::memory_of(*this) + replies.ready().capacity() - replies.ready().size();
}

void Connection::shrink_buffers() {
  requests.shrink(RequestReader::kReadChunk);
  replies.shrink(RequestReader::kReadChunk);
}

}  // namespace guccho::runtime
