// Compaction of a worker's memory: in short steps, spread so that together they take the share of its time that the
// fragmentation is worth.
//
// Near the memory limit a worker compacts whatever the directives say, since holes would else cost keys or writes. The
// holes that such a thorough walk leaves are settled: the account takes them for overhead.
#include "node/runtime/worker/upkeep/defragment.h"

#include "node/base/clock.h"
#include "node/store/defragment.h"

namespace guccho::runtime {
namespace {

// Objects that one step looks at: about 0.1 ms.
constexpr size_t kBudget = 512;
// A walk through all keys is worth while when it gains a 64th of the memory: what else is left is where walks do not
// reach.
constexpr size_t kWorthwhilePart = 64;
constexpr uint64_t kRestNanos = 10'000'000'000;
// A thorough walk takes half of the time in stretches of a millisecond, and all of it while writers wait.
constexpr unsigned kThoroughEffort = 50;
constexpr uint64_t kThoroughNanos = 1'000'000;
// It moves the parts of a value in one go: about 0.1 s for so many elements.
constexpr size_t kThoroughElements = size_t{1} << 20;

size_t holes_in(const store::Keyspace& keyspace) {
  return keyspace.held_bytes() - std::min(keyspace.held_bytes(), keyspace.used_bytes());
}

}  // namespace

// True while a thorough walk is under way.
bool Defragmenter::watch_memory_limit() {
  const auto keyspaces = worker_.databases().all();
  settled_.resize(keyspaces.size());
  const auto loose = [&](size_t i) { return holes_in(*keyspaces[i]) - settled_[i]; };
  size_t all_settled = 0;
  size_t all_loose = 0;
  size_t worst = 0;
  for (size_t i = 0; i < keyspaces.size(); ++i) {
    settled_[i] = std::min(settled_[i], holes_in(*keyspaces[i]));
    all_settled += settled_[i];
    all_loose += loose(i);
    if (loose(i) > loose(worst)) worst = i;
  }
  settled_holes_.set(all_settled);
  if (thorough_ || !needs_compaction() || all_loose <= memory_lines().band / 2 / workers_) return thorough_;
  thorough_ = true;
  thorough_index_ = worst;
  keyspace_ = keyspaces[worst].get();
  keyspace_->begin_defragment(true);
  used_before_walk_ = keyspace_->used_bytes();
  effort_ = kThoroughEffort;
  worker_.stats().defrag_effort.set(effort_);
  return true;
}

void Defragmenter::step_thoroughly() {
  const uint64_t end = nanos_now() + kThoroughNanos;
  while (thorough_ && nanos_now() < end) thorough_ = keyspace_->defragment_step(kBudget, kThoroughElements);
  keyspace_->allocator().release_free();
  next_step_ = is_memory_short() ? 0 : nanos_now() + kThoroughNanos / 2;
  if (thorough_) return;
  // Keys that went during the walk left holes behind it.
  const size_t freed = used_before_walk_ - std::min(used_before_walk_, keyspace_->used_bytes());
  settled_[thorough_index_] = holes_in(*keyspace_) - std::min(holes_in(*keyspace_), freed);
  keyspace_->begin_defragment(false);
  effort_ = 0;
}

// About ten times a second, and more often near the memory limit.
void Defragmenter::watch_fragmentation() {
  if (watch_memory_limit()) return;
  const store::DefragmentPolicy policy{.enabled = worker_.config().activedefrag,
                                       .ignore_bytes = worker_.config().active_defrag_ignore_bytes / workers_,
                                       .threshold_lower = worker_.config().active_defrag_threshold_lower,
                                       .threshold_upper = worker_.config().active_defrag_threshold_upper,
                                       .cycle_min = worker_.config().active_defrag_cycle_min,
                                       .cycle_max = worker_.config().active_defrag_cycle_max};
  const auto keyspaces = worker_.databases().all();
  const bool resting = nanos_now() < rest_until_;
  if (effort_ == 0 && !resting) keyspace_ = keyspaces[looks_++ % keyspaces.size()].get();
  const unsigned effort = store::defragment_effort(policy, keyspace_->used_bytes(), keyspace_->occupied_bytes());
  if (!resting && effort != 0 && effort_ == 0) held_before_walk_ = keyspace_->occupied_bytes();
  effort_ = resting ? 0 : effort;
  worker_.stats().defrag_effort.set(effort_);
}

void Defragmenter::step() {
  const store::DefragmentCounts before = keyspace_->defragmented();
  const uint64_t begin = nanos_now();
  const bool thorough = thorough_;
  if (thorough) step_thoroughly();
  const bool walk_ended =
      !thorough && !keyspace_->defragment_step(kBudget, worker_.config().active_defrag_max_scan_fields);
  const uint64_t end = nanos_now();
  if (!thorough) next_step_ = end + (end - begin) * (100 - effort_) / effort_;
  const store::DefragmentCounts& now = keyspace_->defragmented();
  worker_.stats().defrag_hits.add(now.hits - before.hits);
  worker_.stats().defrag_misses.add(now.misses - before.misses);
  worker_.stats().defrag_key_hits.add(now.key_hits - before.key_hits);
  worker_.stats().defrag_key_misses.add(now.key_misses - before.key_misses);
  worker_.stats().defrag_nanos.add(end - begin);
  worker_.note_if_slow("active-defrag-cycle", end - begin);
  if (!walk_ended) return;
  keyspace_->allocator().release_free();
  const size_t held = keyspace_->held_bytes();
  if (held + held_before_walk_ / kWorthwhilePart > held_before_walk_) {
    rest_until_ = end + kRestNanos;
    effort_ = 0;
  }
  held_before_walk_ = held;
}

}  // namespace guccho::runtime
