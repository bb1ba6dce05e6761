// Reading, the order of replies, writing.
#include "node/runtime/worker/connection/connection.h"

#include <algorithm>

#include "node/base/clock.h"
#include "node/base/copy.h"
#include "node/base/growth.h"
#include "node/commands/connection/client_text.h"
#include "node/net/sockets.h"
#include "node/runtime/worker/connection/connection_table.h"
#include "node/runtime/worker/connection/read_ahead.h"

namespace guccho::runtime {

Connection::Connection(WorkerState& home, const Uses& uses, net::Stream stream)
    : home_(home), uses_(uses), stream_(std::move(stream)) {
  fd = stream_.fd();
  tls = stream_.is_tls();
  interest_ = EPOLLIN;
  home_.poller().add(fd, interest_, *this);
}

Connection::~Connection() {
  if (stream_.is_open()) home_.poller().remove(stream_.fd());
}

void Connection::on_events(uint32_t events) {
  if (closing_ || processing_) return;  // the latter: a script of ours runs, and this is a turn within its turn
  if ((events & (EPOLLHUP | EPOLLERR | EPOLLRDHUP)) != 0) [[unlikely]] {
    note_hang_up(events);
    events |= EPOLLIN;
  }
  if ((events & EPOLLOUT) != 0) {
    if (stream_.wants_write() && out_.empty() && !input_ended_) read_input();
    uses_.connections.schedule(*this);
  }
  if ((events & EPOLLIN) != 0) {
    // Held: leave the bytes to the kernel, whose window then holds the client back.
    if (!reads()) return update_interest();
    read_input();
  }
}

void Connection::read_input() {
  ahead_ = nullptr;  // the buffer may move
  if (sends_long_values_ && hold_ == Hold::kNone && query_.size() <= kBigArgument && !tls && !is_memory_tight() &&
      !uses_.memory_gate.reads_little()) [[unlikely]] {
    return read_long_requests();
  }
  for (bool more = !sends_little_ || !read_little(); more; more = stream_.has_buffered_input()) {
    const bool big = parser_.wanted() > query_.size() + kBigArgument && parser_.wanted() <= admitted_;
    const bool little = uses_.memory_gate.reads_little() && admitted_ == 0 && !skipping_;
    const size_t room = big ? parser_.wanted() - query_.size() : little ? kSmallRead : kReadChunk;
    char* into = query_.reserve(room);
    // The buffer of a big argument may have room for a great many commands behind it.
    if (!read_once(into, big || little ? room : std::min(query_.spare(), kMostRead))) break;
  }
  if (closing_ || input_ended_) return;
  if (!uses_.read_ahead.gather(*this)) process();
}

bool Connection::read_little() {
  if (query_.empty()) {
    if (!read_once(query_.reserve(kFirstRead), kFirstRead) || query_.size() < kFirstRead) return true;
  }
  sends_little_ = false;
  return false;
}

// Long values are copied twice, from the kernel and into the store. With one buffer for all connections, the bytes stay
// in the processor's cache in between.
void Connection::read_long_requests() {
  resp::Buffer& spare = uses_.connections.spare_input();
  const auto exchange = [&] {
    spare.clear();
    spare.append(query_.view());
    query_.swap(spare);
  };
  exchange();
  if (read_once(query_.reserve(kLongRead), kLongRead)) process();
  if (query_.size() <= kBigArgument) exchange();
}

void Connection::consume_request(size_t bytes, size_t arguments) {
  query_.consume(bytes);
  numbering.keeps_read = arguments == 0;
  numbering.next += arguments != 0 ? 1 : 0;
  sends_long_values_ = bytes >= kLongRequest && bytes <= kLongRead && bytes >= arguments * kLongArgument;
}

bool Connection::read_once(char* into, size_t most) {
  const net::IoResult r = stream_.read(into, most);
  if (r.status == net::IoStatus::kWouldBlock) return false;
  if (r.status != net::IoStatus::kDone) {
    end_input();
    return false;
  }
  tls = stream_.is_tls();  // on a shared port the first read decides that
  query_.commit(r.bytes);
  // Commands take about as much memory as their text, also where nobody counts it.
  note_growth(r.bytes);
  if (admitted_ != 0) request_room_.shrink_to(request_room_.bytes() - std::min(request_room_.bytes(), r.bytes));
  last_interaction = home_.now();
  home_.stats().reads.add();
  home_.stats().net_input_bytes.add(r.bytes);
  if (!over_query_limit()) return true;
  home_.stats().query_limit_disconnections.add();
  close_soon();
  return false;
}

bool Connection::over_query_limit() const {
  return query_.size() > home_.config().client_query_buffer_limit && !is_trusted();
}

resp::ParserLimits Connection::limits() const {
  resp::ParserLimits limits;
  limits.max_bulk_length = is_trusted() ? kMostRoutedBulk : home_.config().proto_max_bulk_len;
  limits.authenticated = authenticated;
  return limits;
}

bool Connection::look_ahead(Ahead& ahead) {
  if (hold_ != Hold::kNone || closing_ || processing_ || parser_.inside_command()) return false;
  ahead.next = 0;
  ahead.commands.parse(query_.view(), limits());
  if (ahead.commands.size() == 0) return false;
  ahead_ = &ahead;
  return true;
}

void Connection::process() {
  if (processing_) return;
  processing_ = true;
  if (Ahead* const found_before = std::exchange(ahead_, nullptr); found_before != nullptr) {
    dispatch_all(*found_before);
  } else {
    Ahead ahead;
    dispatch_all(ahead);
  }
  processing_ = false;
  if (large_request_) [[unlikely]]
    end_large_request();
  uses_.handler.commands_ended();
  uses_.connections.schedule(*this);
}

void Connection::dispatch_all(Ahead& ahead) {
  resp::ParserLimits limits = this->limits();
  const size_t allowance = std::min(reply_allowance(), router ? kMostRouted : SIZE_MAX);
  while (hold_ == Hold::kNone && !closing_ && !close_after_reply && stream_.is_open()) {
    if (pending_.size() >= window || (output_bytes() >= allowance && output_bytes() >= most_output()) ||
        (!deferred_.empty() && !pending_.empty())) {
      hold_ = pending_.empty() ? Hold::kOutput : Hold::kDrain;
      break;
    }
    limits.authenticated = authenticated;
    if (ahead.next == ahead.commands.size() && !parser_.inside_command()) {
      ahead.next = 0;
      ahead.commands.parse(query_.view(), limits);
      uses_.read_ahead.prefetch(ahead, db);
    }
    if (ahead.next < ahead.commands.size()) {
      const size_t i = ahead.next++;
      const size_t bytes = ahead.commands.bytes(i);
      const size_t arguments = ahead.commands.args(i).size();
      if (uses_.handler.dispatch(*this, ahead.commands.args(i), ahead.known[i]) == Dispatched::kLater) break;
      consume_request(bytes, arguments);
      if (authenticated != limits.authenticated) ahead.commands.clear();
      continue;
    }
    const bool skips = skipping_;
    const resp::ParseStatus status = skips ? skip_request(limits) : parser_.next(query_.view(), limits);
    if (status == resp::ParseStatus::kNeedMore) {
      // Near the limit, the shorter requests of thousands of clients add up too.
      if (parser_.wanted() > kBigArgument || (parser_.wanted() > kSmallRead && is_memory_tight())) admit_request();
      if (skipping_ && !skips) continue;
      break;
    }
    if (status == resp::ParseStatus::kError) {
      home_.stats().protocol_errors.add();
      home_.stats().errors.record("ERR");
      resp::ReplyWriter(reply_target(), resp).error("ERR " + parser_.error());
      close_after_reply = true;
      break;
    }
    if (skips) {
      ++numbering.next;
      continue;
    }
    if (std::exchange(admitted_, 0) != 0) admitted_command_ = commands + 1;
    if (!large_request_) request_room_.release();
    const size_t consumed = parser_.consumed();
    const size_t arguments = parser_.args().size();
    if (arguments != 0 && uses_.handler.dispatch(*this, parser_.args(), {.spec = commands::resolve(parser_.args())}) ==
                              Dispatched::kLater)
      break;
    consume_request(consumed, arguments);
  }
}

void Connection::fill_reply(uint64_t sequence, std::string_view bytes) {
  if (bytes.size() > kBigArgument || memory_pressure() == Pressure::kFull) [[unlikely]] {
    if (output_bytes() + bytes.size() > kBigArgument && !make_room_for(bytes.size())) return;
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
  if (!pending_.fill(sequence, bytes, out_, source)) return;
  if (pending_.empty() && hold_ == Hold::kDrain) release();
  uses_.connections.schedule(*this);
}

resp::Buffer& Connection::muted_target() {
  if (!unsent_) unsent_ = std::make_unique<resp::Buffer>();
  return *unsent_;
}

void Connection::end_muted() {
  if (!unsent_) return;
  if (!muted() || sent_anyhow) (pending_.empty() ? out_ : pending_.behind()).append(unsent_->view());
  unsent_->clear();
  unsent_->shrink(kReadChunk);
}

void Connection::push_output(std::string_view bytes) {
  if (muted() || (bytes.size() > out_.spare() && !make_room_for(bytes.size()))) return;
  reply_target().append(bytes);
  uses_.connections.schedule(*this);
}

void Connection::push_message(std::string_view bytes) {
  if (processing_ && home_.serves_busy()) return uses_.handler.defer_message(*this, bytes);
  if (bytes.size() > out_.spare() && !make_room_for(bytes.size())) return;
  out_.append(bytes);
  uses_.connections.schedule(*this);
}

void Connection::push_behind_replies(std::string_view bytes) {
  if (pending_.empty() || (processing_ && home_.serves_busy())) return push_message(bytes);
  pending_.behind().append(bytes);
}

void Connection::release() {
  hold_ = Hold::kNone;
  // That of the one command without a reply, if it was held, is over with it.
  if (reply_mode == commands::ReplyMode::kSkipThis) reply_mode = commands::ReplyMode::kOn;
  process();
  // The flush that process() scheduled sends the reply. Watching for writes until then would cost two system calls.
  if ((interest_ & EPOLLIN) == 0) update_interest();
}

void Connection::update_interest() {
  if (!stream_.is_open()) return;
  uint32_t want = 0;
  if (reads()) {
    want |= EPOLLIN;
  } else if (!client_closed_) {
    want |= EPOLLRDHUP;
  }
  const bool may_send = durability.waiting == 0 ? !out_.empty() : durability.cleared != 0;
  if (may_send || (stream_.wants_write() && !output_ended_)) want |= EPOLLOUT;
  // epoll reports a broken socket in every turn, even with no interest.
  const bool polled = want != 0 || !output_ended_;
  if (want == interest_ && polled == polled_) return;
  interest_ = want;
  if (!polled) {
    home_.poller().remove(stream_.fd());
  } else if (polled_) {
    home_.poller().modify(stream_.fd(), interest_, *this);
  } else {
    home_.poller().add(stream_.fd(), interest_, *this);
  }
  polled_ = polled;
}

bool Connection::flush(size_t most) {
  while (!out_.empty() && most > 0) {
    const std::string_view bytes = out_.view().substr(0, most);
    net::IoResult r = output_ended_ ? net::IoResult{net::IoStatus::kClosed} : stream_.write(bytes);
    if (r.status == net::IoStatus::kWouldBlock) break;
    if (r.status == net::IoStatus::kDone) [[likely]] {
      unsent_since_ = UnixMillis::max();
      home_.stats().writes.add();
      home_.stats().net_output_bytes.add(r.bytes);
    } else {
      end_output();
      r.bytes = bytes.size();
    }
    out_.consume(r.bytes);
    most -= r.bytes;
    durability.cleared -= std::min(durability.cleared, r.bytes);
  }
  if (!out_.empty() && durability.waiting == 0) unsent_since_ = std::min(unsent_since_, home_.now());
  if (!deferred_.empty()) [[unlikely]]
    resume_deferred();
  if (large_request_) [[unlikely]]
    end_large_request();
  // The empty buffers of thousands of clients add up before the next periodic check.
  if (memory_pressure() != Pressure::kNone && hold_ == Hold::kNone && !processing_) [[unlikely]] {
    query_.shrink(kSmallRead);
    out_.shrink(kSmallRead);
  }
  if (out_.capacity() > reply_allowance() && hold_ != Hold::kOutput) [[unlikely]]
    out_.shrink(0);
  if (hold_ == Hold::kOutput && out_.size() < most_output() / 2) {
    hold_ = Hold::kExclusive;
    uses_.connections.release_later(id);
  }
  if (out_.empty() && close_after_reply && pending_.empty()) return false;
  if (client_closed_) [[unlikely]] {
    if (input_ended_ && hold_ == Hold::kNone && pending_.empty() && out_.empty()) return false;
    stop_waiting();
  }
  update_interest();
  return true;
}

void Connection::fill_gap(std::string_view bytes, bool may_write) {
  const size_t before = out_.size() - bytes.size() - 2;
  size_t written = 0;
  if (may_write && !output_ended_ && before < kMostWritten) {
    const std::string_view part = bytes.size() <= kMostWritten ? bytes : bytes.substr(0, kMostWritten - before);
    // The next flush() meets an error again.
    written = stream_.write(out_.view().substr(0, before), part, part.size() == bytes.size() ? "\r\n" : "").bytes;
  }
  const size_t skipped = std::min(written - std::min(written, before), bytes.size());
  copy_bytes(bytes.substr(skipped), const_cast<char*>(out_.data()) + before + skipped);
  if (written == 0) return;
  out_.consume(written);
  unsent_since_ = UnixMillis::max();
  home_.stats().writes.add();
  home_.stats().net_output_bytes.add(written);
}

void Connection::close_soon() {
  if (closing_) return;
  closing_ = true;
  uses_.connections.closed().push_back(id);
}

bool Connection::at_rest() const {
  if (closing_ || processing_ || hold_ != Hold::kNone || !pending_.empty() || !out_.empty() || !query_.empty())
    return false;
  if (internal || parser_.inside_command() || transaction.active || !transaction.watched_keys.empty()) return false;
  return !stream_.has_buffered_input() && !net::has_unread_input(stream_.fd());
}

net::Stream Connection::take_stream(std::string& unsent, std::string& unread) {
  home_.poller().remove(stream_.fd());
  unsent.assign(out_.view());
  unread.assign(query_.view());
  out_.clear();
  query_.clear();
  return std::move(stream_);
}

void Connection::update_usage() {
  query_buffer_used = query_.size();
  query_buffer_free = query_.capacity() - query_.size() + parser_.argument_bytes();
  output_buffer_used = out_.size();
  output_queue_length = pending_.size();
  output_queue_bytes = pending_.bytes();
}

// Beside what CLIENT LIST shows of it, room in the output buffer.
size_t Connection::memory() {
  update_usage();
  return commands::memory_of(*this) + out_.capacity() - out_.size();
}

void Connection::shrink_buffers() {
  query_.shrink(kReadChunk);
  if (!processing_) parser_.shrink();  // a script that runs now has its arguments there
  out_.shrink(kReadChunk);
  pending_.shrink();
}

}  // namespace guccho::runtime
