// Admits a long request, makes it wait, or passes over it.
#include "node/runtime/worker/connection/request_room.h"

#include "node/base/clock.h"
#include "node/runtime/worker/connection/callers.h"

namespace guccho::runtime {

uint64_t RequestRoom::waits_for_memory_since() {
  if (memory_wait_.since == 0 || memory_wait_.command != c_.commands) memory_wait_ = {c_.commands, nanos_now()};
  return memory_wait_.since;
}

// The parser waits for the rest of a long request.
void RequestRoom::admit_request() {
  if (memory_limit() == 0 || !parser_.inside_command()) {
    admitted_ = SIZE_MAX;
    return;
  }
  if (parser_.wanted() <= admitted_) return;
  // A request of many arguments shows its size only bit by bit. Each argument also takes places in vectors.
  const bool grows = parser_.wanted() < query_.size() + RequestReader::kBigArgument;
  const size_t size = parser_.wanted() + (grows ? parser_.wanted() / 4 : RequestReader::kReadChunk);
  const size_t cost = size + parser_.argument_bytes();
  const bool large = cost >= MemoryGate::large_request();
  if (large && c_.has_outstanding()) return c_.hold(Hold::kDrain);
  if (large_request_ && admitted_ == 0 && c_.has_outstanding()) return c_.hold(Hold::kDrain);  // it has the promise
  const commands::CommandSpec* spec = commands::find_command(parser_.name(query_.view()));
  switch (c_.uses().memory_gate.admit_request(c_, spec, cost, query_.size(), request_room_)) {
    case MemoryGate::Verdict::kGo:
      admitted_ = size;
      admitted_at_ = c_.home().now();
      large_request_ = large;
      break;
    case MemoryGate::Verdict::kWait:
      query_.fit();  // the buffer may be as large as an earlier request
      break;
    case MemoryGate::Verdict::kRefuse:
      request_room_.end_promise();
      skipping_ = true;
      skipped_command_ = spec;
      admitted_ = 0;
      memory_wait_ = {};
      break;
  }
}

// The commands of a transaction had their room only until they were queued. A coordinator copies them into its steps,
// and asks for room only for a long one.
MemoryGate::Verdict RequestRoom::admit_transaction(const commands::CommandSpec& exec) {
  constexpr size_t kBytesPerCommand = 128;
  constexpr size_t kLongestUncheckedCommand = size_t{256} << 10;
  const commands::Transaction& transaction = c_.transaction;
  const size_t size = transaction.queued_bytes + kBytesPerCommand * transaction.queue.size();
  if (memory_limit() == 0 || size <= RequestReader::kBigArgument) return MemoryGate::Verdict::kGo;
  const size_t in_steps =
      transaction.spans_primaries ? std::min(size, kLongestUncheckedCommand * transaction.queue.size()) : 0;
  const MemoryGate::Verdict verdict =
      c_.uses().memory_gate.admit_request(c_, &exec, size + in_steps, size, request_room_);
  large_request_ |= verdict == MemoryGate::Verdict::kGo;
  if (verdict == MemoryGate::Verdict::kRefuse) memory_wait_ = {};
  return verdict;
}

// Passes over a request that does not fit, and then refuses it. The connection stays in step.
resp::ParseStatus RequestRoom::skip_request(const resp::ParserLimits& limits) {
  const resp::ParseStatus status = parser_.skip(query_.view(), limits);
  if (status == resp::ParseStatus::kError) return status;
  query_.consume(parser_.consumed());
  if (query_.capacity() > 4 * RequestReader::kMostRead) query_.fit();
  if (status == resp::ParseStatus::kNeedMore) return status;
  skipping_ = false;
  reject(c_, skipped_command_, Refusal::no_memory(kNoRoomForRequest));
  return status;
}

// A large request keeps its room until its copies are made. The buffer of one is given back at once.
void RequestRoom::end_large_request() {
  const Hold hold = c_.held();
  if (admitted_ != 0 || hold == Hold::kPaused || hold == Hold::kExclusive || hold == Hold::kPartition) return;
  query_.fit();
  parser_.shrink();
  if (c_.has_outstanding()) return;
  request_room_.end_promise();
  large_request_ = false;
}

void RequestRoom::note_whole_request() {
  if (std::exchange(admitted_, 0) != 0) admitted_command_ = c_.commands + 1;
  if (!large_request_) request_room_.end_promise();
}

}  // namespace guccho::runtime
