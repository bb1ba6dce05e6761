// A connection under a memory limit: large requests, replies that wait, and its buffers.
#include <algorithm>

#include "node/base/clock.h"
#include "node/base/log.h"
#include "node/runtime/worker/connection/callers.h"
#include "node/runtime/worker/connection/connection.h"
#include "node/runtime/worker/connection/connection_table.h"

namespace guccho::runtime {

uint64_t Connection::waits_for_memory_since() {
  if (memory_wait_.since == 0 || memory_wait_.command != commands) memory_wait_ = {commands, nanos_now()};
  return memory_wait_.since;
}

// ---- requests ----

// The parser waits for the rest of a long request.
void Connection::admit_request() {
  if (memory_limit() == 0 || !parser_.inside_command()) {
    admitted_ = SIZE_MAX;
    return;
  }
  if (parser_.wanted() <= admitted_) return;
  // A request of many arguments shows its size only bit by bit. Each argument also takes places in vectors.
  const bool grows = parser_.wanted() < query_.size() + kBigArgument;
  const size_t size = parser_.wanted() + (grows ? parser_.wanted() / 4 : kReadChunk);
  const size_t cost = size + parser_.argument_bytes();
  const bool large = cost >= MemoryGate::large_request();
  if (large && has_outstanding()) return hold(Hold::kDrain);
  if (large_request_ && admitted_ == 0 && has_outstanding()) return hold(Hold::kDrain);  // it has the promise
  const commands::CommandSpec* spec = commands::find_command(parser_.name(query_.view()));
  switch (uses_.memory_gate.admit_request(*this, spec, cost, query_.size(), request_room_)) {
    case MemoryGate::Verdict::kGo:
      admitted_ = size;
      admitted_at_ = home_.now();
      large_request_ = large;
      break;
    case MemoryGate::Verdict::kWait:
      query_.fit();  // the buffer may be as large as an earlier request
      break;
    case MemoryGate::Verdict::kRefuse:
      request_room_.release();
      skipping_ = true;
      skipped_command_ = spec;
      admitted_ = 0;
      memory_wait_ = {};
      break;
  }
}

// The commands of a transaction had their room only until they were queued.
MemoryGate::Verdict Connection::admit_transaction(const commands::CommandSpec& exec) {
  const size_t size = transaction.queued_bytes;
  if (memory_limit() == 0 || size <= kBigArgument) return MemoryGate::Verdict::kGo;
  const MemoryGate::Verdict verdict = uses_.memory_gate.admit_request(*this, &exec, size, size, request_room_);
  large_request_ |= verdict == MemoryGate::Verdict::kGo;
  if (verdict == MemoryGate::Verdict::kRefuse) memory_wait_ = {};
  return verdict;
}

// Passes over a request that does not fit, and then refuses it. The connection stays in step.
resp::ParseStatus Connection::skip_request(const resp::ParserLimits& limits) {
  const resp::ParseStatus status = parser_.skip(query_.view(), limits);
  if (status == resp::ParseStatus::kError) return status;
  query_.consume(parser_.consumed());
  if (query_.capacity() > 4 * kMostRead) query_.fit();
  if (status == resp::ParseStatus::kNeedMore) return status;
  skipping_ = false;
  reject(*this, skipped_command_, Refusal::no_memory(kNoRoomForRequest));
  return status;
}

// A large request keeps its room until its copies are made. The buffer of one is given back at once.
void Connection::end_large_request() {
  if (admitted_ != 0 || hold_ == Hold::kPaused || hold_ == Hold::kExclusive) return;
  query_.fit();
  parser_.shrink();
  if (has_outstanding()) return;
  request_room_.release();
  large_request_ = false;
}

// ---- replies ----

// Commands wait while so much is unsent. Where the commands that wait take more than that, running them is cheaper.
size_t Connection::most_output() const {
  const size_t most = std::max(reply_allowance(), query_.size());
  return router ? std::min(most, kMostRouted) : most;
}

bool Connection::reads_while_held() const {
  if (uses_.memory_gate.reads_little()) return query_.empty();
  if (query_.size() <= kReadChunk) return true;
  return waits_for_reader() && (memory_limit() == 0 || would_fit(0, memory_lines().evict));
}

void Connection::note_deferred(uint16_t at, uint64_t sequence) {
  deferred_.push_back({at, sequence});
  uses_.connections.schedule(*this);
}

// The first place in the reply order always gets its turn, since nothing leaves before it.
void Connection::resume_deferred() {
  if (out_.size() >= most_output() && !closing_) return;
  std::erase_if(deferred_, [this](const Deferral& d) {
    if (output_bytes() >= most_output() && d.sequence != pending_.first() && !closing_) return false;
    uses_.handler.resume_at(d.worker, id);
    return true;
  });
}

// For output that the client did not ask for, or whose size nobody knew.
bool Connection::make_room_for(size_t bytes) {
  if (closing_) return false;
  if (memory_limit() == 0 || internal || would_fit(bytes, memory_lines().ceiling) || has_room_for(bytes)) return true;
  close_for_memory("there is no room for its output");
  return false;
}

// ---- buffers ----

void Connection::free_buffers() {
  if (processing_) return;
  query_.shrink(0);
  parser_.shrink();
  out_.shrink(0);
  pending_.shrink();
}

void Connection::read_again() {
  if (hold_ != Hold::kNone && !closing_ && !processing_) update_interest();
}

bool Connection::is_stalled(Millis time) const {
  const UnixMillis now = home_.now();
  if (!out_.empty()) return unsent_since_ < now - time;
  return hold_ == Hold::kNone && admitted_ != 0 && now - std::max(last_interaction, admitted_at_) > time;
}

bool Connection::is_deadlocked(Millis time) const {
  return waits_for_reader() && !client_closed_ && is_stalled(time) && !reads() && net::has_unread_input(stream_.fd());
}

void Connection::close_for_memory(std::string_view why) {
  if (closing_) return;
  log::warning("Client id={} addr={} closed at the memory limit, with {} bytes of buffers: {}", id, address, memory(),
               why);
  home_.stats().evicted_clients.add();
  close_soon();
}

}  // namespace guccho::runtime
