// Compaction of a worker's memory: in short steps, spread so that together they take the share of its time that the
// fragmentation is worth.
#include "node/store/defragment.h"

#include "node/base/clock.h"
#include "node/runtime/worker/worker.h"

namespace guccho::runtime {
namespace {

// Objects that one step looks at: about 0.1 ms.
constexpr size_t kBudget = 512;
// A walk through all keys is worth while when it gains a 64th of the memory: what else is left is where walks do not
// reach.
constexpr size_t kWorthwhilePart = 64;
constexpr uint64_t kRestNanos = 10'000'000'000;

}  // namespace

// About ten times a second.
void Defragmenter::watch_fragmentation() {
  const store::DefragmentPolicy policy{.enabled = worker_.config().activedefrag,
                                       .ignore_bytes = worker_.config().active_defrag_ignore_bytes / workers_,
                                       .threshold_lower = worker_.config().active_defrag_threshold_lower,
                                       .threshold_upper = worker_.config().active_defrag_threshold_upper,
                                       .cycle_min = worker_.config().active_defrag_cycle_min,
                                       .cycle_max = worker_.config().active_defrag_cycle_max};
  const auto keyspaces = worker_.databases().all();
  const bool resting = nanos_now() < rest_until_;
  if (effort_ == 0 && !resting) keyspace_ = keyspaces[looks_++ % keyspaces.size()].get();
  const unsigned effort = store::defragment_effort(policy, keyspace_->used_bytes(), keyspace_->held_bytes());
  if (!resting && effort != 0 && effort_ == 0) held_before_walk_ = keyspace_->held_bytes();
  effort_ = resting ? 0 : effort;
  worker_.stats().defrag_effort.set(effort_);
}

void Defragmenter::step() {
  const store::DefragmentCounts before = keyspace_->defragmented();
  const uint64_t begin = nanos_now();
  const bool walk_goes_on = keyspace_->defragment_step(kBudget, worker_.config().active_defrag_max_scan_fields);
  const uint64_t end = nanos_now();
  next_step_ = end + (end - begin) * (100 - effort_) / effort_;
  const store::DefragmentCounts& now = keyspace_->defragmented();
  worker_.stats().defrag_hits.add(now.hits - before.hits);
  worker_.stats().defrag_misses.add(now.misses - before.misses);
  worker_.stats().defrag_key_hits.add(now.key_hits - before.key_hits);
  worker_.stats().defrag_key_misses.add(now.key_misses - before.key_misses);
  worker_.stats().defrag_nanos.add(end - begin);
  worker_.note_if_slow("active-defrag-cycle", end - begin);
  if (walk_goes_on) return;
  const size_t held = keyspace_->held_bytes();
  if (held + held_before_walk_ / kWorthwhilePart > held_before_walk_) {
    rest_until_ = end + kRestNanos;
    effort_ = 0;
  }
  held_before_walk_ = held;
}

}  // namespace guccho::runtime
