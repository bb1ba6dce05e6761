// A thread that syncs a file while its owner goes on appending to that file.
#pragma once

#include <atomic>
#include <condition_variable>
#include <cstdint>
#include <functional>
#include <mutex>
#include <optional>
#include <thread>

#include "node/base/result.h"
#include "node/base/wakeup.h"

namespace guccho::persistence {

// One sync at a time. Only busy_since() is for other threads than the owner.
class BackgroundSync {
 public:
  // `ended` is notified after each sync.
  explicit BackgroundSync(Wakeup& ended) : ended_(ended) {}

  void start();
  void stop();

  void begin(std::function<Status()> sync);
  // True from begin() until wait().
  bool is_begun() const { return is_begun_; }
  bool has_ended() const { return is_begun_ && busy_since_.load() == 0; }
  // Returns the outcome of the sync, once. Succeeds at once if none was begun.
  Status wait();
  // By nanos_now(); 0: no sync runs.
  uint64_t busy_since() const { return busy_since_.load(); }

 private:
  void run();

  Wakeup& ended_;
  std::thread thread_;
  bool is_begun_ = false;
  std::atomic<uint64_t> busy_since_{0};

  std::mutex mutex_;
  std::condition_variable changed_;
  std::function<Status()> sync_;
  std::optional<Status> outcome_;
  bool stopping_ = false;
};

}  // namespace guccho::persistence
