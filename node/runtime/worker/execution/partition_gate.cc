// The order in which waiting commands get their partitions.
#include "node/runtime/worker/execution/partition_gate.h"

#include <algorithm>

#include "node/base/clock.h"

namespace guccho::runtime {
namespace {

// After this time a waiter goes before the worker's other connections.
constexpr uint64_t kOverdueNanos = 5'000'000;
// A sleep lasts as long as the waiter has waited, so that a row of long commands cannot starve it.
constexpr uint64_t kLeastPatienceNanos = 1'000'000;
constexpr uint64_t kMostPatienceNanos = 500'000'000;

}  // namespace

bool PartitionGate::take_anew(PartitionSet needed, Length length) {
  for (;;) {
    if (!held_.exchange_for(needed, length)) break;
    if (!held_.is_unsettled()) return true;
    uses_.unit_end.finish_everywhere();
    PartitionSet with_waiters = needed;
    needed.for_each(worker_.node().workers.size(),
                    [&](uint16_t index) { with_waiters |= held_.at(index).needed_by_waiters; });
    if (std::exchange(needed, with_waiters) == with_waiters) return true;
  }
  missed_ = needed;
  return false;
}

void PartitionGate::hold(Connection& c, PartitionSet needed) {
  c.hold(Hold::kPartition);
  if (c.partition_wait.since == 0 || c.partition_wait.after_commands != c.commands) {
    c.partition_wait = {.after_commands = c.commands, .since = nanos_now()};
    worker_.stats().partition_waits.add();
  }
  waiters_.push_back({.client = c.id, .needed = needed, .since = c.partition_wait.since});
}

void PartitionGate::hold_for_script(Connection& c) {
  hold(c, {});
  waiters_.back().awaits_script = true;
}

void PartitionGate::hold_upkeep() {
  const auto known = std::ranges::find(waiters_, kUpkeep, &Waiter::client);
  if (known == waiters_.end()) return waiters_.push_back({.needed = missed_, .since = nanos_now()});
  known->needed = missed_;
}

bool PartitionGate::has_active_waiters() const {
  const PartitionSet watched = locks_.watched_by(worker_.index());
  return std::ranges::any_of(waiters_, [watched](const Waiter& waiter) { return !waiter.needed.intersects(watched); });
}

bool PartitionGate::wait(bool is_idle) {
  const PartitionSet watched = locks_.watched_by(worker_.index());
  const auto rank = [watched](const Waiter& waiter) {
    return waiter.needed.intersects(watched) ? UINT64_MAX : waiter.since;
  };
  const auto oldest = std::ranges::min_element(waiters_, {}, rank);
  if (oldest == waiters_.end() || oldest->needed.intersects(watched)) return false;
  const Waiter waiter = *oldest;
  if (!locks_.is_available(waiter.needed) || !held_.try_add(waiter.needed)) {
    const uint64_t waited = nanos_now() - waiter.since;
    if (waited < kOverdueNanos && (!is_idle || has_progressed_)) return false;
    const PartitionLocks::Nanos patience(std::clamp(waited, kLeastPatienceNanos, kMostPatienceNanos));
    if (!held_.wait_for(waiter.needed, patience)) {
      locks_.watch(worker_.index(), waiter.needed);
      return false;
    }
  }
  std::rotate(waiters_.begin(), oldest, std::next(oldest));
  return waiter.client == kUpkeep;
}

// A command may be a script, whose nested turns call this again.
void PartitionGate::retry() {
  has_progressed_ = false;
  // The commands that need a busy script's partitions are dispatched again to be refused.
  const bool retries_all = worker_.node().busy_scripts.any();
  for (size_t left = waiters_.size(); left != 0 && !waiters_.empty(); --left) {
    const Waiter waiter = waiters_.front();
    waiters_.pop_front();
    const bool is_free =
        !(waiter.awaits_script && worker_.is_nested()) && locks_.is_available(waiter.needed - held_.usable());
    if (waiter.client == kUpkeep || (!is_free && !retries_all)) {
      waiters_.push_back(waiter);
    } else if (Connection* c = uses_.connections.find(waiter.client); c != nullptr && c->held() == Hold::kPartition) {
      const uint64_t before = c->commands;
      c->release();
      has_progressed_ |= c->commands != before;
    }
  }
}

}  // namespace guccho::runtime
