// The locks of a node's partitions. Any thread.
//
// A worker takes a set of locks whole or not at all. It waits for them in one of two ways, and sleeps in both:
//
//   lock_within()  Its thread blocks for a bounded time. After a grace time it *claims* the locks: their holders give
//                  them up after the running command, and nobody else takes them. The oldest waiter is served first.
//                  Before that time a release only wakes it. Locks given to a thread that has no core yet would stop
//                  those that have one, and these would then queue in turn.
//   watch()        Its event loop goes on, and is woken when a lock is released. This is for a holder that takes long.
//
// Each wait of a thread has a deadline, so no cycle of waits can last.
#pragma once

#include <array>
#include <atomic>
#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <functional>
#include <mutex>
#include <vector>

#include "node/runtime/worker/core/partition_set.h"

namespace guccho::runtime {

class PartitionLocks {
 public:
  enum class Use : uint8_t {
    kFree,
    kBrief,    // the holder releases the lock within about a microsecond, so another worker may spin for it
    kLasting,  // nobody knows when the holder releases it
  };
  using Nanos = std::chrono::nanoseconds;

  // `wake` ends the sleep of a worker's event loop.
  PartitionLocks(uint16_t workers, std::function<void(uint16_t)> wake) : waiters_(workers), wake_(std::move(wake)) {}

  bool try_lock(PartitionSet set, Use use);
  void unlock(PartitionSet set);
  // False: try_lock() would fail now.
  bool is_available(PartitionSet set) const { return !claimed().intersects(set) && held_of(set).empty(); }

  // ---- for holders ----
  // Between two commands. True: the caller must unlock `held`, and call serve_waiters(). `now` is by nanos_now().
  bool must_yield(PartitionSet held, uint64_t now) const {
    return now >= next_due_.load(std::memory_order_relaxed) ||
           held.intersects(PartitionSet(wanted_.load(std::memory_order_relaxed)));
  }
  // Gives free locks to the threads that wait for them. A worker calls it whenever it stops running commands.
  void serve_waiters() {
    if (next_due_.load() != kNever) serve({});
  }

  // ---- for waiters ----
  // Returns false if the locks were not all free within `patience`.
  bool lock_within(uint16_t worker, PartitionSet set, Nanos grace, Nanos patience);
  // The worker is woken when one of the locks of `set` that are held now is released.
  void watch(uint16_t worker, PartitionSet set);
  // The locks that the worker watches, and that have not been released since.
  PartitionSet watched_by(uint16_t worker) const { return PartitionSet(waiters_[worker].watched.load()); }

 private:
  static constexpr uint64_t kNever = UINT64_MAX;

  struct alignas(64) Lock {
    std::atomic<Use> use{Use::kFree};
  };
  struct Waiter {
    PartitionSet set;
    uint64_t due = 0;  // by nanos_now(): the end of its grace time
    bool is_granted = false;
    bool is_called = false;  // it was woken to try again, and has not done so yet
    std::condition_variable granted;
    std::atomic<uint64_t> watched{0};
  };

  PartitionSet claimed() const { return PartitionSet(claimed_.load()); }
  PartitionSet held_of(PartitionSet set) const;
  bool lock_one(uint16_t lock, Use use);
  void free_all(PartitionSet set);
  // `released` are the locks whose watchers are woken.
  void serve(PartitionSet released);
  // The next three need the mutex.
  // Returns the waiters to wake. `awake` is the caller's own.
  std::vector<Waiter*> grant_locks(const Waiter* awake = nullptr);
  bool grant(const Waiter& waiter);
  void publish(PartitionSet claims);

  std::array<Lock, PartitionSet::kLocks> locks_;
  // Each command reads these three, and only waiters write them.
  alignas(64) std::atomic<uint64_t> claimed_{0};
  std::atomic<uint64_t> wanted_{0};  // claimed or watched
  std::atomic<uint64_t> next_due_{kNever};

  alignas(64) std::mutex mutex_;
  std::vector<Waiter> waiters_;  // by worker
  std::vector<Waiter*> queue_;   // the oldest first
  const std::function<void(uint16_t)> wake_;
};

}  // namespace guccho::runtime
