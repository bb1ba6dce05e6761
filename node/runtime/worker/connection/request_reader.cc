// How much is read at once, and the loop over the commands.
#include "node/runtime/worker/connection/request_reader.h"

#include "node/base/growth.h"
#include "node/runtime/worker/connection/connection_table.h"
#include "node/runtime/worker/connection/maintenance.h"
#include "node/runtime/worker/connection/marked_requests.h"
#include "node/runtime/worker/connection/read_ahead.h"

namespace guccho::runtime {

void RequestReader::read_input() {
  ahead_ = nullptr;  // the buffer may move
  const bool has_waited = awaits_value_;
  if (has_waited) wake_at(1);
  if (sends_long_values_ && c_.held() == Hold::kNone && query_.size() <= kBigArgument && !c_.tls &&
      !is_memory_tight() && !c_.uses().memory_gate.reads_little()) [[unlikely]] {
    return read_long_requests(has_waited);
  }
  for (bool more = !sends_little_ || !read_little(); more; more = c_.socket.stream().has_buffered_input()) {
    const bool big = parser_.wanted() > query_.size() + kBigArgument && parser_.wanted() <= room_.admitted();
    const bool little = c_.uses().memory_gate.reads_little() && room_.admitted() == 0 && !room_.is_skipping();
    const size_t room = big ? parser_.wanted() - query_.size() : little ? kSmallRead : kReadChunk;
    char* into = query_.reserve(room);
    // The buffer of a big argument may have room for a great many commands behind it.
    if (!read_once(into, big || little ? room : std::min(query_.spare(), kMostRead))) break;
  }
  if (c_.closing() || c_.socket.input_ended()) return;
  if (!c_.uses().read_ahead.gather(c_)) process();
}

bool RequestReader::read_little() {
  if (query_.empty()) {
    if (!read_once(query_.reserve(kFirstRead), kFirstRead) || query_.size() < kFirstRead) return true;
  }
  sends_little_ = false;
  return false;
}

// Long values are copied twice, from the kernel and into the store. With one buffer for all connections, the bytes stay
// in the processor's cache in between.
void RequestReader::read_long_requests(bool has_waited) {
  resp::Buffer& spare = c_.uses().connections.spare_input();
  const auto exchange = [&] {
    spare.clear();
    spare.append(query_.view());
    query_.swap(spare);
  };
  exchange();
  if (!tries_direct_read_ || processing_ || room_.is_skipping() || !read_directly(has_waited))
    read_once(query_.reserve(kLongRead), kLongRead);
  if (!c_.closing() && !c_.socket.input_ended()) process();
  if (query_.size() <= kBigArgument) exchange();
}

Dispatched RequestReader::dispatch(std::span<const std::string_view> args, const Ahead::Command& known,
                                   resp::Marks marks) {
  marks |= marks_;
  if (marks == 0) [[likely]]
    return c_.uses().handler.dispatch(c_, args, known);
  return dispatch_marked(c_, marks, args, known);
}

void RequestReader::consume_request(size_t bytes, size_t arguments) {
  marks_ = arguments == 0 ? resp::marks_at(query_.view()) : 0;
  query_.consume(bytes);
  c_.numbering.keeps_read = arguments == 0;
  c_.numbering.next += arguments != 0 ? 1 : 0;
  // A long value often has short commands around it, such as MULTI or EXPIRE.
  constexpr uint8_t kMostShortRequests = 4;
  if (bytes < kLongRequest && (!sends_long_values_ || ++short_requests_ <= kMostShortRequests)) return;
  short_requests_ = 0;
  sends_long_values_ = bytes >= kLongRequest && bytes <= kLongRead && bytes >= arguments * kLongArgument;
  tries_direct_read_ = bytes >= kLeastDirect;
}

bool RequestReader::read_once(char* into, size_t most) {
  const net::IoResult r = c_.socket.read(into, most);
  if (r.status == net::IoStatus::kWouldBlock) return false;
  if (r.status != net::IoStatus::kDone) {
    c_.end_input();
    return false;
  }
  c_.tls = c_.socket.stream().is_tls();  // on a shared port the first read decides that
  return take_input(r.bytes);
}

bool RequestReader::take_input(size_t bytes) {
  query_.commit(bytes);
  // Commands take about as much memory as their text, also where nobody counts it.
  note_growth(bytes);
  room_.note_read(bytes);
  c_.last_interaction = c_.home().now();
  if (!over_query_limit()) return true;
  c_.home().stats().query_limit_disconnections.add();
  c_.close_soon();
  return false;
}

bool RequestReader::over_query_limit() const {
  return query_.size() > c_.home().config().client_query_buffer_limit && !c_.is_trusted();
}

resp::ParserLimits RequestReader::limits() const {
  resp::ParserLimits limits;
  limits.max_bulk_length = c_.is_trusted() ? kMostRoutedBulk : c_.home().config().proto_max_bulk_len;
  limits.authenticated = c_.authenticated;
  return limits;
}

bool RequestReader::look_ahead(Ahead& ahead) {
  if (c_.held() != Hold::kNone || c_.closing() || processing_ || parser_.inside_command()) return false;
  ahead.next = 0;
  ahead.commands.parse(query_.view(), limits());
  if (ahead.commands.size() == 0) return false;
  ahead_ = &ahead;
  return true;
}

bool RequestReader::is_interrupted() const {
  return processing_ && !is_in_nested_turn_ && c_.home().is_nested();
}

void RequestReader::process() {
  if (processing_) return;
  if (c_.awaits_moving && !query_.empty()) [[unlikely]]
    send_moving(c_);
  processing_ = true;
  is_in_nested_turn_ = c_.home().is_nested();
  c_.routed.sends_batches = !c_.has_outstanding();
  if (Ahead* const found_before = std::exchange(ahead_, nullptr); found_before != nullptr) {
    dispatch_all(*found_before);
  } else {
    Ahead ahead;
    dispatch_all(ahead);
  }
  processing_ = false;
  room_.release_if_answered();
  c_.push_late_messages();
  c_.uses().connections.schedule(c_);
}

size_t RequestReader::reply_limit() const {
  return std::min(reply_allowance(), c_.router ? Connection::kMostRouted : SIZE_MAX);
}

bool RequestReader::may_dispatch(size_t reply_limit) {
  return c_.held() == Hold::kNone && !c_.closing() && !c_.close_after_reply && c_.socket.stream().is_open() &&
         !c_.hold_for_replies(reply_limit);
}

void RequestReader::dispatch_all(Ahead& ahead) {
  Connection& c = c_;
  resp::ParserLimits limits = this->limits();
  for (const size_t limit = reply_limit(); may_dispatch(limit);) {
    limits.authenticated = c.authenticated;
    if (ahead.next == ahead.commands.size() && !parser_.inside_command()) {
      ahead.next = 0;
      ahead.commands.parse(query_.view(), limits);
      c.uses().read_ahead.prefetch(ahead, c.db);
    }
    if (ahead.next < ahead.commands.size()) {
      const size_t i = ahead.next++;
      const size_t bytes = ahead.commands.bytes(i);
      const size_t arguments = ahead.commands.args(i).size();
      if (dispatch(ahead.commands.args(i), ahead.known[i], ahead.commands.marks(i)) == Dispatched::kLater) break;
      consume_request(bytes, arguments);
      if (c.authenticated != limits.authenticated) ahead.commands.clear();
      continue;
    }
    const bool skips = room_.is_skipping();
    const resp::ParseStatus status = skips ? room_.skip_request(limits) : parser_.next(query_.view(), limits);
    if (status == resp::ParseStatus::kNeedMore) {
      // Near the limit, the shorter requests of thousands of clients add up too.
      if (parser_.wanted() > kBigArgument || (parser_.wanted() > kSmallRead && is_memory_tight()))
        room_.admit_request();
      if (room_.is_skipping() && !skips) continue;
      break;
    }
    if (status == resp::ParseStatus::kError) {
      c.home().stats().protocol_errors.add();
      c.home().stats().errors.record("ERR");
      resp::ReplyWriter(c.replies.target(), c.resp).error("ERR " + parser_.error());
      c.close_after_reply = true;
      break;
    }
    if (skips) {
      ++c.numbering.next;
      c.has_broken_chain |= std::exchange(marks_, 0) != 0;
      continue;
    }
    room_.note_whole_request();
    const size_t consumed = parser_.consumed();
    const auto args = parser_.args();
    if (!args.empty() && dispatch(args, {.spec = commands::resolve(args)}, 0) == Dispatched::kLater) break;
    consume_request(consumed, args.size());
  }
}

}  // namespace guccho::runtime
