// Hands a sync to the thread, and its outcome back.
#include "node/persistence/background_sync.h"

#include <utility>

#include "node/base/clock.h"

namespace guccho::persistence {

void BackgroundSync::start() {
  thread_ = std::thread([this] { run(); });
}

void BackgroundSync::stop() {
  {
    const std::lock_guard lock(mutex_);
    stopping_ = true;
  }
  changed_.notify_all();
  thread_.join();
}

void BackgroundSync::begin(std::function<Status()> sync) {
  is_begun_ = true;
  busy_since_.store(nanos_now());
  {
    const std::lock_guard lock(mutex_);
    sync_ = std::move(sync);
  }
  changed_.notify_all();
}

Status BackgroundSync::wait() {
  if (!std::exchange(is_begun_, false)) return {};
  std::unique_lock lock(mutex_);
  changed_.wait(lock, [this] { return outcome_.has_value(); });
  return std::exchange(outcome_, std::nullopt).value_or(Status());
}

void BackgroundSync::run() {
  std::unique_lock lock(mutex_);
  for (;;) {
    changed_.wait(lock, [this] { return stopping_ || sync_; });
    if (!sync_) return;
    const std::function<Status()> sync = std::exchange(sync_, nullptr);
    lock.unlock();
    Status outcome = sync();
    lock.lock();
    outcome_ = std::move(outcome);
    busy_since_.store(0);
    changed_.notify_all();
    ended_.notify();
  }
}

}  // namespace guccho::persistence
