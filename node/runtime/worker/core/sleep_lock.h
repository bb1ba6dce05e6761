// While a worker sleeps between two turns, another thread may use its data and its parts. The sleeper's next turn waits
// for the end of that.
#pragma once

#include <mutex>

namespace guccho::runtime {

class SleepLock {
 public:
  // On the worker's own thread, before and after its sleep.
  void set_asleep(bool asleep) {
    const std::lock_guard lock(mutex_);
    asleep_ = asleep;
  }
  // Never waits. The lock is empty if the worker is awake, or lent to a third one.
  std::unique_lock<std::mutex> borrow() {
    std::unique_lock lock(mutex_, std::try_to_lock);
    if (lock && !asleep_) lock.unlock();
    return lock;
  }

 private:
  alignas(64) std::mutex mutex_;
  bool asleep_ = false;
};

}  // namespace guccho::runtime
