// The end of an import, from the target's side. The two programs meet only at the target's primaries.
#include <fmt/format.h>

#include <algorithm>

#include "node/base/clock.h"
#include "operator/transfer/import/import.h"
#include "operator/transfer/target/target.h"

namespace guccho::transfer {
namespace {

// Once one shard is marked complete, an import or an earlier takeover has decided. A shard without a mark is then
// one that has been released.
bool is_decided(const Target& target) {
  return target.has(IntakeMark::State::kComplete);
}

bool lacks_keys(const Target& target) {
  return std::ranges::any_of(target.shards(), [&](const Shard& shard) {
    return shard.mark.is_partial() || (!shard.mark.is_set() && !shard.slots.empty() && !is_decided(target));
  });
}

Status wait_for_import(Target& target, Instant end, bool may_force, Attempt& attempt) {
  constexpr Millis kAskPeriod{10};
  constexpr Millis kForHeartbeat{3000};
  const Instant began = monotonic_now();
  while (!is_decided(target) || lacks_keys(target)) {
    const bool has_writer =
        std::ranges::any_of(target.shards(), [](const Shard& shard) { return shard.number("writer") == 1; });
    // An import that is about to start again gets the whole time.
    if (!has_writer && !may_force && monotonic_now() - began > kForHeartbeat) {
      return attempt.give_up("no import is running. Start it again, or take the copy as it is with --force");
    }
    if (monotonic_now() >= end) {
      return may_force
                 ? Status()
                 : attempt.give_up(
                       "the import has not caught up with its source, and goes on. --force takes the copy as it is");
    }
    if (!pause_for(attempt.stop(), kAskPeriod)) return fail(std::string(kStopped));
    if (Status asked = target.ask_all({"CLUSTER", "INTAKE", "FINISH"}); !asked) return asked;
  }
  return {};
}

}  // namespace

Result<TakenOver> take_over(Cluster& target, const TakeoverOrder& order, const Run& run) {
  const Instant end = monotonic_now() + run.patience;
  TakenOver out;
  const Status done = repeat(run, [&](Attempt& attempt) -> Status {
    Result<Target> marked = Target::open(target, attempt);
    if (!marked) return error_of(marked);
    out.keys = marked->keys();
    if (std::ranges::none_of(marked->shards(), &IntakeMark::is_set, &Shard::mark)) return {};
    out.was_marked = true;
    if (marked->has(IntakeMark::State::kRestoring) && !order.accepts_partial) {
      return attempt.give_up(
          "a restore has not ended. Run it again, or serve the keys that are there with --accept-partial");
    }
    const bool waits = !order.forces && !order.accepts_partial;
    if (Status ended = waits ? wait_for_import(*marked, end, order.forces_after_wait, attempt) : Status(); !ended)
      return ended;
    if (lacks_keys(*marked) && !order.accepts_partial) {
      return attempt.give_up("the import has not copied all slots. --accept-partial serves the keys that are there");
    }
    out.is_complete = is_decided(*marked) && !lacks_keys(*marked);
    out.keys = marked->keys();
    return marked->release();
  });
  if (!done) return error_of(done);
  return out;
}

}  // namespace guccho::transfer
