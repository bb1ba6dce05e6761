// A waiter publishes its wish before it looks at the locks, and a holder frees its locks before it looks at the wishes.
// All these accesses are sequentially consistent, so at least one of the two sees the other.
#include "node/runtime/worker/core/partition_locks.h"

#include <algorithm>

#include "node/base/clock.h"

namespace guccho::runtime {
namespace {

// Far less than a sleep and a wake-up cost. A brief holder that takes longer has lost its core.
constexpr uint64_t kSpinNanos = 2'000;

}  // namespace

PartitionSet PartitionLocks::held_of(PartitionSet set) const {
  PartitionSet held;
  set.for_each_lock([&](uint16_t lock) {
    if (locks_[lock].use.load() != Use::kFree) held |= PartitionSet::of(lock);
  });
  return held;
}

bool PartitionLocks::lock_one(uint16_t lock, Use use) {
  std::atomic<Use>& state = locks_[lock].use;
  Use seen = Use::kFree;
  for (uint64_t end = 0; !state.compare_exchange_strong(seen, use);) {
    if (end == 0) end = nanos_now() + kSpinNanos;
    while (seen == Use::kBrief && nanos_now() < end) seen = state.load(std::memory_order_relaxed);
    if (seen != Use::kFree) return false;
  }
  return true;
}

bool PartitionLocks::try_lock(PartitionSet set, Use use) {
  if (claimed().intersects(set)) return false;
  PartitionSet taken;
  bool has_failed = false;
  set.for_each_lock([&](uint16_t lock) {
    has_failed = has_failed || !lock_one(lock, use);
    if (!has_failed) taken |= PartitionSet::of(lock);
  });
  if (has_failed) unlock(taken);
  return !has_failed;
}

void PartitionLocks::free_all(PartitionSet set) {
  set.for_each_lock([this](uint16_t lock) { locks_[lock].use.store(Use::kFree); });
}

void PartitionLocks::unlock(PartitionSet set) {
  free_all(set);
  if (set.intersects(PartitionSet(wanted_.load()))) serve(set);
}

// ---- waiting ----

bool PartitionLocks::grant(const Waiter& waiter) {
  if (!held_of(waiter.set).empty()) return false;
  PartitionSet taken;
  waiter.set.for_each_lock([&](uint16_t lock) {
    Use seen = Use::kFree;
    if (locks_[lock].use.compare_exchange_strong(seen, Use::kLasting)) taken |= PartitionSet::of(lock);
  });
  if (taken != waiter.set) free_all(taken);
  return taken == waiter.set;
}

void PartitionLocks::publish(PartitionSet claims) {
  claimed_.store(claims.bits());
  for (const Waiter& waiter : waiters_) claims |= PartitionSet(waiter.watched.load());
  wanted_.store(claims.bits());
}

std::vector<PartitionLocks::Waiter*> PartitionLocks::grant_locks(const Waiter* awake) {
  const uint64_t now = nanos_now();
  const auto publish_queue = [&] {
    PartitionSet claims;
    uint64_t next_due = kNever;
    for (const Waiter* waiter : queue_) {
      if (waiter->is_called) continue;
      if (waiter->due <= now) claims |= waiter->set;
      if (waiter->due > now) next_due = std::min(next_due, waiter->due);
    }
    publish(claims);
    next_due_.store(next_due);
  };
  publish_queue();
  std::vector<Waiter*> served;
  PartitionSet claimed_by_older;
  for (Waiter* waiter : queue_) {
    if (waiter->is_called) continue;
    const bool is_due = waiter->due <= now;
    if (!waiter->set.intersects(claimed_by_older)) {
      waiter->is_granted = (is_due || waiter == awake) && grant(*waiter);
      waiter->is_called = !is_due && waiter != awake && held_of(waiter->set).empty();
    }
    if (waiter->is_granted || waiter->is_called) served.push_back(waiter);
    if (!waiter->is_granted && is_due) claimed_by_older |= waiter->set;
  }
  std::erase_if(queue_, [](const Waiter* waiter) { return waiter->is_granted; });
  if (!served.empty()) publish_queue();
  return served;
}

void PartitionLocks::serve(PartitionSet released) {
  std::vector<uint16_t> watchers;
  std::unique_lock lock(mutex_);
  for (uint16_t worker = 0; worker < static_cast<uint16_t>(waiters_.size()); ++worker) {
    if (!watched_by(worker).intersects(released)) continue;
    waiters_[worker].watched.fetch_and(~released.bits());
    watchers.push_back(worker);
  }
  const std::vector<Waiter*> served = grant_locks();
  lock.unlock();
  for (Waiter* waiter : served) waiter->granted.notify_one();
  for (const uint16_t worker : watchers) wake_(worker);
}

bool PartitionLocks::lock_within(uint16_t worker, PartitionSet set, Nanos grace, Nanos patience) {
  Waiter& me = waiters_[worker];
  const auto serve_all = [&] {
    me.is_called = false;
    for (Waiter* waiter : grant_locks(&me)) waiter->granted.notify_one();
  };
  const auto deadline = std::chrono::steady_clock::now() + patience;
  std::unique_lock lock(mutex_);
  me.set = set;
  me.due = nanos_now() + static_cast<uint64_t>(grace.count());
  me.is_granted = false;
  queue_.push_back(&me);
  serve_all();
  for (bool is_in_time = true; is_in_time && !me.is_granted;) {
    is_in_time = me.granted.wait_until(lock, deadline, [&me] { return me.is_granted || me.is_called; });
    // Also at the deadline: a holder may have released these locks before its long command, without serving anybody.
    if (!me.is_granted) serve_all();
  }
  if (me.is_granted) return true;
  std::erase(queue_, &me);
  serve_all();
  return false;
}

void PartitionLocks::watch(uint16_t worker, PartitionSet set) {
  const std::lock_guard lock(mutex_);
  std::atomic<uint64_t>& watched = waiters_[worker].watched;
  watched.fetch_or(set.bits());
  publish(claimed());
  watched.fetch_and(~(set - held_of(set)).bits());
  publish(claimed());
}

}  // namespace guccho::runtime
