// What happens when a worker takes a partition, and when it releases one.
#include "node/runtime/worker/core/held_partitions.h"

#include "node/base/clock.h"
#include "node/runtime/worker/core/worker_state.h"

namespace guccho::runtime {
namespace {

using Nanos = PartitionLocks::Nanos;

// How long the holder goes on after another worker has begun to wait. The hand-over costs both a few microseconds.
constexpr Nanos kGrace{250'000};
constexpr Nanos kGraceWhenSaturated{10'000};
// A worker is saturated if it was idle for less than a quarter of this time.
constexpr uint64_t kLoadWindowNanos = 50'000'000;

}  // namespace

// The only worker of a node holds its partition for ever.
HeldPartitions::HeldPartitions(WorkerState& worker, PartitionLocks& locks, const uint64_t& command_start,
                               uint16_t count)
    : worker_(worker), locks_(locks), command_start_(command_start), count_(count), all_(PartitionSet::all(count)) {
  if (count == 1) state_ = {.held = all_, .pinned = all_};
}

PartitionSet HeldPartitions::usable() const {
  return worker_.node().exclusive.inside() && !worker_.is_nested() ? all_ : state_.held;
}

// ---- taking ----

// The last holder may have given keys away by routes that this worker takes over only in its next turn.
bool HeldPartitions::begin_use_if_current(PartitionSet set) {
  bool is_current = true;
  set.for_each(count_, [&](uint16_t index) { is_current &= at(index).routes_version <= worker_.routes_version(); });
  is_current ? begin_use(set) : locks_.unlock(set);
  return is_current;
}

void HeldPartitions::update(Partition& partition) {
  if (partition.now != worker_.now()) {
    partition.now = worker_.now();
    partition.databases.set_access_clock(partition.now);
  }
  if (partition.routes_version < worker_.routes_version()) {
    partition.routes_version = worker_.routes_version();
    partition.databases.spare(worker_.routes().arriving);
  }
}

void HeldPartitions::update_held() {
  for_each([this](Partition& partition) { update(partition); });
}

void HeldPartitions::begin_use(PartitionSet set) {
  state_.held |= set;
  set.for_each(count_, [this](uint16_t index) {
    Partition& partition = at(index);
    // Time stands still within a script or a transaction.
    if (partition.now > worker_.now() && !worker_.log_batch().is_in_unit()) worker_.clock().now = wall_now();
    update(partition);
    state_.is_unsettled |= partition.is_unsettled();
  });
}

bool HeldPartitions::try_add(PartitionSet more, Length length) {
  more -= usable();
  if (more.empty()) return true;
  using Use = PartitionLocks::Use;
  const Use use = is_saturated_ && length == Length::kBrief ? Use::kBrief : Use::kLasting;
  return !worker_.only_answers() && locks_.try_lock(more, use) && begin_use_if_current(more);
}

bool HeldPartitions::exchange_for(PartitionSet needed, Length length) {
  if (must_yield()) {
    release(state_.held);
    locks_.serve_waiters();
  } else if (!keeps_more(length)) {
    release(state_.held - needed);
  }
  if (try_add(needed, length)) return true;
  release(state_.held);
  return false;
}

bool HeldPartitions::lock_within(PartitionSet set, Nanos patience) {
  const uint64_t start = nanos_now();
  const Nanos grace = is_saturated_ ? kGraceWhenSaturated : kGrace;
  const bool is_locked = locks_.lock_within(worker_.index(), set, grace, patience);
  worker_.clock().command_start = nanos_now();
  keeps_until_ = worker_.clock().command_start + static_cast<uint64_t>(grace.count());
  worker_.stats().partition_wait_nanos.add(worker_.clock().command_start - start);
  return is_locked;
}

bool HeldPartitions::wait_for(PartitionSet needed, Nanos patience) {
  rest();
  const bool is_locked = lock_within(needed, patience);
  worker_.clock().now = wall_now();
  if (is_locked) begin_use_if_current(needed);
  return is_locked;
}

bool HeldPartitions::add_for_script(PartitionSet more, Nanos patience) {
  more -= usable();
  if (!locks_.try_lock(more, PartitionLocks::Use::kLasting) && (patience == Nanos(0) || !lock_within(more, patience)))
    return false;
  begin_use(more);
  return true;
}

// ---- releasing ----

void HeldPartitions::release(PartitionSet set) {
  set -= state_.pinned;
  if (set.empty()) return;
  worker_.publish_units();
  set.for_each(count_, [this](uint16_t index) {
    Partition& partition = at(index);
    if (partition.is_unsettled()) partition.needs_keeper.store(true, std::memory_order_relaxed);
    if (partition.needs_keeper.load(std::memory_order_relaxed) ||
        partition.databases.sum(&store::Keyspace::pending_frees) != 0) {
      keepers_to_wake_ |= PartitionSet::of(index);
    }
  });
  state_.held -= set;
  locks_.unlock(set);
}

void HeldPartitions::rest() {
  if (count_ == 1) return;
  release(state_.held);
  locks_.serve_waiters();
  std::exchange(keepers_to_wake_, {}).for_each(count_, [this](uint16_t index) {
    if (index != worker_.index()) worker_.at_worker(index).wake();
  });
}

void HeldPartitions::note_turn(uint64_t start, uint64_t end) {
  busy_nanos_ += end - start;
  if (end - window_start_ < kLoadWindowNanos) return;
  is_saturated_ = count_ > 1 && 4 * std::exchange(busy_nanos_, 0) > 3 * (end - window_start_);
  window_start_ = end;
}

}  // namespace guccho::runtime
