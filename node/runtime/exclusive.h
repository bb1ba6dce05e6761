// The exclusive section: the one primitive for what concerns the whole node. It parks all workers between two turns of
// their loops, runs the work on one of them, and lets them go on. Used for FLUSHALL, CONFIG SET, the cut of a snapshot,
// and a change of slot ownership.
#pragma once

#include <atomic>
#include <condition_variable>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <mutex>
#include <vector>

namespace guccho::runtime {

class ExclusiveSection {
 public:
  using Work = std::function<void()>;
  // `wake(i)` makes worker i's loop turn. `measured(nanos)` is told, inside the section, how long the section took from
  // its first request until now.
  ExclusiveSection(size_t workers, std::function<void(size_t)> wake, std::function<void(uint64_t)> measured);

  // Any thread; returns at once. Works run in the order of their requests; a work may request another one, which runs
  // in the next section. When no worker runs (before start, after stop) it runs at once on the caller.
  void request(Work work);

  // Called by each worker at its batch boundary: no reply computed but not yet covered by the log, no half-done batch.
  bool requested() const { return requested_.load(std::memory_order_acquire); }
  void park() {
    park([] {});
  }

  // ... and while it waits, and set_serving(true) holds, calls `serve` again and again: a work, or who seized the
  // section, takes long, and its clients want an answer.
  void park(const std::function<void()>& serve);
  // From within the section only. false returns when no worker serves any more.
  void set_serving(bool serving);
  // Whether works run now, or a worker has seized the section. For those who are inside.
  bool inside() const { return inside_.load(std::memory_order_relaxed); }

  // A worker in the middle of its turn takes the section, for a script's FLUSHALL: returns when all others are parked.
  // It holds all partitions, so no other worker does the same. Its part of the log must be appended before release().
  void seize();
  void release();

  // A worker will not park for long: the section is put off, and those who wait for it go on. In pairs.
  void suspend();
  void resume();

  // A worker's loop begins or ends.
  void join();
  void leave();

 private:
  void run_if_complete(std::unique_lock<std::mutex>& lock);
  void update_requested();
  void resume_parked();
  void wake_all();

  const size_t workers_;
  const std::function<void(size_t)> wake_;
  const std::function<void(uint64_t)> measured_;
  std::atomic<bool> requested_{false};
  std::atomic<bool> inside_{false};
  std::mutex mutex_;
  std::condition_variable released_;
  std::condition_variable arrived_;  // for seize() and set_serving()
  std::vector<Work> works_;
  uint64_t requested_at_ = 0;
  uint64_t seized_at_ = 0;
  size_t running_ = 0;  // workers whose loops run
  size_t parked_ = 0;
  bool seized_ = false;
  size_t suspended_ = 0;
  bool serving_ = false;
  size_t servers_ = 0;  // parked workers that are in `serve`
  uint64_t generation_ = 0;
};

}  // namespace guccho::runtime
