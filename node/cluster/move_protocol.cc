// Chooses the next step of a slot move, and that step's deadline.
#include "node/cluster/move_protocol.h"

#include <algorithm>
#include <utility>

namespace guccho::cluster {
namespace {

using Hold = MoveStep::Hold;
using StepKind = MoveStep::Kind;

constexpr Millis kSlice{20};
constexpr Millis kRest{1};
constexpr Millis kPoll{50};
// At the end of a move, commands on its slots wait this long for the voters to confirm the new owner. After that the
// commands are refused, so that their connections can serve other slots.
constexpr Millis kVotersWait{2000};
constexpr Millis kFirstSwitch{25};
constexpr Millis kLongestHold{60'000};
// Commands wait while the target confirms the last data of the switch, so the source wants a quick kSync step first.
// After a kSync step that took longer than kQuickSync, the source sends and syncs again, which should leave less data
// to confirm. After kSlowSyncs such repeats in a move, the source tries the switch even after a slow step.
constexpr Millis kQuickSync{5};
constexpr int kSlowSyncs = 3;
constexpr uint64_t kSmallBacklog = uint64_t{256} << 10;
constexpr int kFreeSetbacks = 10;
// Writes are delayed once the backlog uses more than kFreeMemory. The delay doubles with each further kMemoryStep.
constexpr uint64_t kFreeMemory = uint64_t{8} << 20;
constexpr uint64_t kMemoryStep = uint64_t{2} << 20;

Micros grown(Micros time, uint64_t steps, int64_t percent) {
  for (; steps > 0 && time < kLongestHold; --steps) time += time * percent / 100;
  return std::min<Micros>(time, kLongestHold);
}

}  // namespace

MoveProtocol::MoveProtocol(Instant now) : step_{.until = now + kPoll}, step_began_(now), switch_time_(kFirstSwitch) {}

void MoveProtocol::advance(Instant now, const StepResult& result) {
  step_ = next(now, result);
  step_began_ = now;
}

MoveStep MoveProtocol::next(Instant now, const StepResult& result) {
  const bool done = result.kind == StepResult::Kind::kDone;
  const bool failed = result.kind == StepResult::Kind::kFailed;
  if (step_.kind < StepKind::kHandOver && (failed || cancelled_)) return {.kind = StepKind::kAbort};
  switch (step_.kind) {
    case StepKind::kOpen:
      return done ? send_step(now) : MoveStep{.until = now + kPoll};
    case StepKind::kSend:
      if (step_.hold != Hold::kAll) return after_send(now, result);
      return done ? MoveStep{StepKind::kPrepare, Hold::kAll, step_.until} : give_up_switch(now);
    case StepKind::kRest:
      return send_step(now);
    case StepKind::kSave:
      saved_ = done;
      return send_step(now);
    case StepKind::kSync:
      return after_sync(now, done);
    case StepKind::kPrepare:
      // `done` means that the target has offered its claim. The offer must also be fresh. Suppose that the target
      // confirms the keys and offers the claim, and then the source's process is paused. During the pause the target
      // may lose those keys. So the source gives up the switch if it sees the offer more than kPoll after the deadline.
      if (!done || now > step_.until + kPoll) return give_up_switch(now);
      return {StepKind::kHandOver, Hold::kAll, now + kVotersWait};
    case StepKind::kHandOver:
      if (done || failed) return {.kind = done ? StepKind::kFinish : StepKind::kLeave};
      return {StepKind::kHandOver, Hold::kNone, now + kVotersWait};
    case StepKind::kFinish:
    case StepKind::kAbort:
    case StepKind::kLeave:
    case StepKind::kEnd:
      break;
  }
  return {.kind = StepKind::kEnd};
}

MoveStep MoveProtocol::send_step(Instant now) const {
  if (throttle_ == Micros(0)) return {StepKind::kSend, Hold::kNone, now + kSlice};
  return {StepKind::kSend, Hold::kWrites, now + throttle_};
}

MoveStep MoveProtocol::after_send(Instant now, const StepResult& result) {
  pace(result);
  if (result.scanned && !saved_) return {StepKind::kSave, Hold::kNone, now + kSlice};
  if (result.scanned && !result.blocked && (replicas_lag_ || result.backlog <= kSmallBacklog)) {
    return {StepKind::kSync, Hold::kNone, now + kPoll};
  }
  return step_.hold == Hold::kWrites ? MoveStep{StepKind::kRest, Hold::kNone, now + kRest} : send_step(now);
}

// Sets `throttle_`, the time for which writes to the moving slots wait during the next kSend step.
void MoveProtocol::pace(const StepResult& result) {
  throttle_ = Micros(0);
  if (result.blocked) return;
  // The backlog (the changes that are left to send) must not exhaust the source's memory.
  if (result.memory > kFreeMemory) throttle_ = grown(kSlice, (result.memory - kFreeMemory) / kMemoryStep, 100);
  // Apart from memory, slowing the writers helps only if a large backlog is all that still prevents the switch.
  if (!saved_ || replicas_lag_ || result.backlog <= kSmallBacklog) return last_backlog_.reset();
  // A setback is a send that did not shrink the backlog. From kFreeSetbacks setbacks on, writes wait, and each further
  // setback makes the wait 25% longer.
  if (last_backlog_ && result.backlog >= *last_backlog_) ++setbacks_;
  last_backlog_ = result.backlog;
  if (setbacks_ < kFreeSetbacks) return;
  throttle_ = std::max(throttle_, grown(kSlice, static_cast<uint64_t>(setbacks_ - kFreeSetbacks), 25));
}

MoveStep MoveProtocol::after_sync(Instant now, bool done) {
  const bool lagged = std::exchange(replicas_lag_, !done);
  const auto took = std::chrono::duration_cast<Micros>(now - step_began_);
  if (!done || ((lagged || took > kQuickSync) && ++slow_syncs_ <= kSlowSyncs)) return send_step(now);
  return {StepKind::kSend, Hold::kAll, now + std::max(switch_time_, 2 * took)};
}

MoveStep MoveProtocol::give_up_switch(Instant now) {
  switch_time_ = grown(switch_time_, 1, 50);
  return {StepKind::kRest, Hold::kNone, now + kRest};
}

}  // namespace guccho::cluster
