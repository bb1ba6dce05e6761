// The node's locks and its part in their transactions (node/locks), for any thread.
#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <mutex>
#include <unordered_map>
#include <unordered_set>

#include "node/base/random.h"
#include "node/locks/commit_times.h"
#include "node/locks/lock_table.h"
#include "node/locks/participant.h"
#include "node/runtime/state/tentative.h"

namespace guccho::runtime {

class SharedLocks {
 public:
  struct State {
    locks::LockTable table;
    locks::Participant participant{table};
    // A prepared lock has none if its writes are only in its record. Only the workers of a lock's slots use its object.
    std::unordered_map<locks::LockId, std::unique_ptr<Tentative>> tentative;
    uint64_t grants = 1;      // grows with each lock that may write, and with each record from elsewhere
    uint64_t unnamed_at = 0;  // `grants` when no prepare at any primary named this shard
    Instant lineage_due{};    // from then on, the next lock that may write logs the lineage
    bool is_closed = false;   // the node stops, and grants no tentative lock
    Instant drains_until{};   // it grants no new lock before, since an archive's checkpoint waits for all locks
    Rng random{random_seed()};
  };

  // `wake` makes a waiter ask again, on its own worker.
  explicit SharedLocks(std::function<void(const locks::Waiter&)> wake) : wake_(std::move(wake)) {}

  bool is_idle() const { return state_.table.is_idle(); }
  bool is_marked(Slot slot) const { return state_.table.is_marked(slot); }
  locks::LockId primary_lock() const { return state_.table.primary_lock(); }

  // Calls `work(State&)` under the mutex, and returns its result.
  template <class Work>
  auto with_state(const Work& work) {
    if constexpr (std::is_void_v<decltype(work(state_))>) {
      with_state([&](State& state) { return work(state), true; });
    } else {
      std::unique_lock lock(mutex_);
      auto result = work(state_);
      const std::vector<locks::Waiter> woken = state_.table.take_woken();
      lock.unlock();
      for (const locks::Waiter& waiter : woken) wake_(waiter);
      return result;
    }
  }
  // The same for `work(LockTable&)`.
  template <class Work>
  auto with(const Work& work) {
    return with_state([&](State& state) { return work(state.table); });
  }

  bool is_held(Slot slot) {
    return is_marked(slot) && with([slot](const locks::LockTable& table) { return table.holder_of(slot) != 0; });
  }

  // The locks that this node's transactions use, at any node.
  void set_used(locks::LockId id, bool used) {
    const std::lock_guard lock(mutex_);
    used ? void(used_.insert(id)) : void(used_.erase(id));
  }
  bool is_used(locks::LockId id) {
    const std::lock_guard lock(mutex_);
    return used_.contains(id);
  }
  std::vector<locks::LockId> all_used() {
    const std::lock_guard lock(mutex_);
    return {used_.begin(), used_.end()};
  }

  // Somebody waits for State::unnamed_at.
  std::atomic<bool> wants_survey{false};
  locks::CommitTimes commit_times;

 private:
  const std::function<void(const locks::Waiter&)> wake_;
  std::mutex mutex_;
  State state_;
  std::unordered_set<locks::LockId> used_;
};

}  // namespace guccho::runtime
