// Claims the target for each attempt of an import, and leaves the right marks at its end.
#include "operator/transfer/import/import.h"

#include <algorithm>
#include <thread>

#include "node/base/clock.h"
#include "operator/transfer/import/followers.h"
#include "operator/transfer/import/source_checks.h"

namespace guccho::transfer {
namespace {

class Import {
 public:
  Import(Cluster& source, Cluster& target, const ImportOrder& order, const Run& run)
      : source_(source),
        target_(target),
        order_(order),
        run_(run),
        claim_(source.address().str(), IntakeMark::State::kCopying, order.replaces),
        memory_{.replaceable = order.replaces ? all_slots() : SlotSet()} {}

  Result<Imported> run() {
    // In this time the followers end their batches, and leave exact checkpoints.
    const DelayedStop delayed(run_.stop, Millis(5000));
    // Once it has the target, the target's failovers never end an import.
    const Run endless{delayed.token(), run_.progress, Millis::max()};
    const Instant began = monotonic_now();
    const Status done = repeat(endless, [&](Attempt& attempt) -> Status {
      Status status = run_.stop.stop_requested() ? fail(std::string(kStopped)) : try_once(attempt);
      const bool ends = run_.stop.stop_requested() || (!claim_.is_made() && monotonic_now() - began >= run_.patience);
      return ends ? attempt.give_up_unless(status) : status;
    });
    if (done) return *imported_;
    Attempt last(endless);
    return fail(done.error().text + (claim_.is_made() ? leave_target(last) : ""));
  }

 private:
  Status check_target(const Target& target, Attempt& attempt) {
    const auto is_released = [&](const Shard& shard) {
      return shard.mark.state == IntakeMark::State::kComplete && shard.mark.run == 0 && claim_.is_ours(shard.mark);
    };
    if (!order_.replaces && std::ranges::any_of(target.shards(), is_released))
      return attempt.give_up("a takeover has begun. If it was interrupted, run `guccho takeover` again");
    const Result<Topology> topology = source_.topology(run_.stop);
    if (!topology) return error_of(topology);
    for (const ListedNode& member : topology->members) {
      if (Status apart = check_apart(member.id, "", target_, target.shards(), attempt); !apart) return apart;
    }
    return {};
  }

  Status try_once(Attempt& attempt) {
    Result<Target> target = Target::open(target_, attempt);
    if (!target) return error_of(target);
    const std::vector<Shard> before = target->shards();
    const auto has_ended = [&](const Shard& shard) {
      return shard.mark.state == IntakeMark::State::kComplete && claim_.is_ours(shard.mark);
    };
    if (imported_ && std::ranges::all_of(before, has_ended)) return {};
    Status status = claim_.is_made() ? Status() : check_target(*target, attempt);
    if (status) status = claim_.mark_all(*target, attempt);
    if (!status) return status;
    Copy copy(std::move(*target), order_, memory_, run_.patience);
    status = copy.adopt_checkpoints(before);
    return status ? follow(copy, attempt) : status;
  }

  Status follow(Copy& copy, Attempt& attempt) {
    if (!copy.stores_checkpoints()) {
      run_.progress.say(
          "the cluster keeps no checkpoints, so a restart of the import copies all keys again. "
          "Checkpoints need the right to MULTI and EXEC");
    }
    if (!as_of_) {
      Millis age{0};
      for (const SlotsAt& each : copy.checkpoints(all_slots())) age = std::max(age, wall_now() - each.checkpoint.as_of);
      as_of_ = monotonic_now() - age;
    }
    const Result<Imported> imported = run_followers(source_, target_, copy, attempt, *as_of_, run_.stop);
    if (!imported && attempt.is_given_up()) (void)copy.end_as(IntakeMark::State::kHalted);  // the first error says more
    if (!imported) return error_of(imported);
    imported_ = *imported;
    // A takeover acts on the first complete mark.
    const Status ended = copy.end_as(IntakeMark::State::kComplete);
    return !ended && is_reply(ended.error(), "OTHERMARK") && copy.has(IntakeMark::State::kComplete) ? Status() : ended;
  }

  // After a failure. Returns a sentence for the error if the cluster stays closed.
  std::string leave_target(Attempt& attempt) {
    Result<Target> target = Target::open(target_, attempt);
    if (target && !memory_.has_written) (void)claim_.withdraw(*target);  // the marks show the outcome
    if (!target || !target->has(IntakeMark::State::kCopying)) return "";
    return ". The cluster answers LOADING until an import is run again, or `guccho takeover --accept-partial` opens it";
  }

  Cluster& source_;
  Cluster& target_;
  const ImportOrder& order_;
  const Run& run_;
  Claim claim_;
  ImportMemory memory_;
  std::optional<Instant> as_of_;
  std::optional<Imported> imported_;
};

}  // namespace

Result<Imported> import_keys(Cluster& source, Cluster& target, const ImportOrder& order, const Run& run) {
  return Import(source, target, order, run).run();
}

}  // namespace guccho::transfer
