// Verdicts on writes, requests and replies, and the clients that wait for them.
#include "node/runtime/worker/connection/memory_gate.h"

#include <algorithm>

#include "node/base/clock.h"
#include "node/base/log.h"
#include "node/commands/scripts/scripting.h"
#include "node/runtime/worker/connection/connection_table.h"

namespace guccho::runtime {
namespace {

// A shorter reply is always made.
constexpr size_t kGuardedReply = size_t{32} << 10;
constexpr uint64_t kLookNanos = 1'000'000;

bool has_waited_too_long(uint64_t since) {
  return nanos_now() - since >= static_cast<uint64_t>(std::chrono::nanoseconds(kLongestMemoryWait).count());
}

}  // namespace

// ---- writes ----

MemoryGate::Verdict MemoryGate::judge_write(uint32_t flags) const {
  const bool adds = (flags & commands::kDenyOom) != 0;
  if (memory_pressure() < Pressure::kHold || (!adds && !has_effect(flags))) return Verdict::kGo;
  if (!worker_.routes().is_primary && (flags & commands::kWrite) != 0) return Verdict::kGo;  // to be redirected
  const MemoryKeeper& keeper = worker_.node().memory_keeper;
  if (!keeper.refuses_writes()) return Verdict::kWait;
  if (adds) return Verdict::kRefuse;
  return keeper.unsent_is_high() ? Verdict::kWait : Verdict::kGo;
}

void MemoryGate::hold_writer(Connection& c, uint32_t flags) {
  hold(c, {.kind = Waiter::Kind::kWrite, .client = c.id, .flags = flags});
}

void MemoryGate::hold(Connection& c, const Waiter& waiter) {
  c.hold(Hold::kPaused);
  c.paused_command_blocks = (waiter.flags & commands::kBlocking) != 0;
  waiters_.push_back(waiter);
  worker_.stats().memory_waits.add();
}

// ---- requests and replies ----

// Something large leaves room for the writers beside it. A small read may go on while writers wait.
uint64_t MemoryGate::line_of(Waiter::Kind kind, uint64_t bytes) const {
  const MemoryKeeper& keeper = worker_.node().memory_keeper;
  const MemoryLines lines = memory_lines();
  const bool large = bytes > lines.band / 2;
  // The beginnings of requests that wait may be all that fills the room, so one request at a time may pass the line.
  const bool goes_alone = !large && promised_memory() == 0 && !keeper.unsent_is_high();
  if (kind == Waiter::Kind::kWriteRequest && !goes_alone) return write_line() - (large ? lines.band / 4 : 0);
  return (large ? lines.stop : lines.ceiling) - lines.band / 2;
}

// The room below the line once all buffers have emptied.
uint64_t MemoryGate::room_at_rest(uint64_t line) const {
  return line - std::min(line, worker_.node().memory_keeper.overhead() + worker_.node().workers.data_memory());
}

bool MemoryGate::may_evict_for(uint64_t bytes) const {
  const bool evicts = worker_.config().maxmemory_policy != config::MaxmemoryPolicy::kNoEviction;
  return evicts && worker_.routes().is_primary && bytes <= memory_limit() / 2;
}

// The request and the value. With a log also the log's batch, and then the log in place of the request. A replica needs
// as much.
uint64_t MemoryGate::copies_of_write() const {
  return worker_.node().log.active() ? 3 : 2;
}

bool MemoryGate::has_room_for_writes(uint64_t size) const {
  if (memory_limit() == 0 || size < large_request()) return true;
  const MemoryLines lines = memory_lines();
  const uint64_t bytes = copies_of_write() * size;
  return may_evict_for(bytes) || bytes <= room_at_rest(lines.stop - lines.band / 4);
}

MemoryGate::Verdict MemoryGate::admit_request(Connection& c, const commands::CommandSpec* spec, uint64_t size,
                                              uint64_t present, MemoryReservation& room) {
  const MemoryLines lines = memory_lines();
  const bool reads = spec != nullptr && spec->has(commands::kReadonly);
  uint64_t copies = reads ? 2 : copies_of_write();
  if (spec != nullptr && spec->has(commands::kPubsub)) {
    const size_t others = worker_.view().nodes.size() - 1;
    // The other nodes cannot refuse a message.
    if (others != 0 && size > lines.limit / 32) return Verdict::kRefuse;
    copies = 4 + others;
  }
  const uint64_t bytes = copies * size - std::min(present, size);
  const Waiter::Kind kind = reads ? Waiter::Kind::kReadRequest : Waiter::Kind::kWriteRequest;
  const bool evicts = !reads && size >= large_request() && may_evict_for(copies * size);
  if (evicts) worker_.node().memory_keeper.want(copies * size);
  if (room.promise(bytes, line_of(kind, bytes))) return Verdict::kGo;
  const uint64_t since = c.requests.room().waits_for_memory_since();
  const bool hopeless =
      !evicts && copies * size > room_at_rest(reads ? line_of(kind, bytes) : lines.stop - lines.band / 4);
  if (hopeless || has_waited_too_long(since)) return Verdict::kRefuse;
  hold(c, {.kind = kind, .client = c.id, .bytes = bytes, .since = since, .evicts = evicts});
  return Verdict::kWait;
}

MemoryGate::Verdict MemoryGate::judge_reply(uint64_t bytes, uint64_t since) const {
  const uint64_t line = line_of(Waiter::Kind::kReply, bytes);
  if (memory_limit() == 0) return Verdict::kGo;
  if (bytes > room_at_rest(line) || has_waited_too_long(since)) return Verdict::kRefuse;
  return would_fit(bytes, line) ? Verdict::kGo : Verdict::kWait;
}

bool MemoryGate::hold_for_reply(Connection& c, uint64_t bytes) {
  const uint64_t since = c.requests.room().waits_for_memory_since();
  if (judge_reply(bytes, since) == Verdict::kRefuse) return false;
  hold(c, {.kind = Waiter::Kind::kReply, .client = c.id, .bytes = bytes, .since = since});
  return true;
}

// Only a command that has done nothing yet can be left in the middle.
bool MemoryGate::may_be_refused(const RunningHandler& command) const {
  const commands::CommandSpec& spec = command.spec;
  if (commands::is_script_call(spec) || command.caller.from_primary) return false;
  if (spec.has(commands::kReadonly)) return true;
  const bool of_one_partition = command.caller.reach == commands::Reach::kSlot || worker_.node().workers.size() == 1;
  const bool of_one_keyspace =
      spec.where == commands::Where::kOwner && of_one_partition && !worker_.node().exclusive.inside();
  return spec.has(commands::kWrite) && !spec.has(commands::kBlocking) && of_one_keyspace &&
         !command.meter.has_changed_data();
}

void MemoryGate::before_growth(const void* buffer, size_t wanted, size_t bytes) {
  const RunningHandler* running = RunningHandler::innermost();
  if (running == nullptr || buffer != &running->out || memory_limit() == 0) return;
  const size_t reply = running->out.size() - running->reply_start + wanted;
  if (reply < kGuardedReply || !may_be_refused(*running)) return;
  if (!call_room_.promise(bytes, line_of(Waiter::Kind::kReply, reply))) throw ReplyTooLarge{std::max(reply, bytes)};
}

// ---- waiting ----

bool MemoryGate::is_ready(const Waiter& waiter) const {
  if (waiter.kind == Waiter::Kind::kWrite) return judge_write(waiter.flags) != Verdict::kWait;
  return memory_limit() == 0 || would_fit(waiter.bytes, line_of(waiter.kind, waiter.bytes)) ||
         has_waited_too_long(waiter.since);
}

// A client that has to wait again goes behind those that have not had their turn.
void MemoryGate::release_waiters() {
  std::vector<Waiter> staying;
  for (const Waiter& waiter : std::exchange(waiters_, {})) {
    Connection* c = uses_.connections.find(waiter.client);
    if (c == nullptr || c->held() != Hold::kPaused) continue;
    if (is_ready(waiter)) {
      c->release();
      continue;
    }
    staying.push_back(waiter);
    if (waiter.evicts) worker_.node().memory_keeper.want(waiter.bytes + c->requests.query().size());
  }
  waiters_.insert(waiters_.begin(), staying.begin(), staying.end());
  uint64_t awaited = 0;
  for (const Waiter& waiter : waiters_) awaited += waiter.bytes;
  awaited_.set(awaited);
}

Pressure MemoryGate::begin_turn() {
  call_room_.end_promise();
  const Pressure pressure = memory_pressure();
  if (pressure > std::exchange(seen_, pressure)) worker_.node().memory_keeper.hurry();
  return pressure;
}

void MemoryGate::look_at_waiters(uint64_t now) {
  if (now < next_look_ || !has_waiters()) return;
  next_look_ = now + kLookNanos;
  release_waiters();
}

}  // namespace guccho::runtime
