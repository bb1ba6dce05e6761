// The node's locks (locks/lock_table.h), for any thread.
#pragma once

#include <functional>
#include <mutex>
#include <type_traits>
#include <unordered_set>

#include "node/locks/lock_table.h"

namespace guccho::runtime {

class SharedLocks {
 public:
  // `wake` makes a waiter ask again, on its own worker.
  explicit SharedLocks(std::function<void(const locks::Waiter&)> wake) : wake_(std::move(wake)) {}

  bool is_idle() const { return table_.is_idle(); }
  bool is_marked(Slot slot) const { return table_.is_marked(slot); }

  // Calls `work(LockTable&)` under the mutex, and returns its result.
  template <class Work>
  auto with(const Work& work) {
    if constexpr (std::is_void_v<decltype(work(table_))>) {
      with([&](locks::LockTable& table) { return work(table), true; });
    } else {
      std::unique_lock lock(mutex_);
      auto result = work(table_);
      const std::vector<locks::Waiter> woken = table_.take_woken();
      lock.unlock();
      for (const locks::Waiter& waiter : woken) wake_(waiter);
      return result;
    }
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

 private:
  const std::function<void(const locks::Waiter&)> wake_;
  std::mutex mutex_;
  locks::LockTable table_;
  std::unordered_set<locks::LockId> used_;
};

}  // namespace guccho::runtime
