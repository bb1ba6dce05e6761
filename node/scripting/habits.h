// What a script or a function library was seen to do, so that the node knows how to run it next time. Any thread.
#pragma once

#include <atomic>
#include <cstdint>

namespace guccho::scripting {

class Habits {
 public:
  // It touched a slot that none of its declared keys is in.
  void note_undeclared_slot() { undeclared_.store(true, std::memory_order_relaxed); }
  bool uses_undeclared_slots() const { return undeclared_.load(std::memory_order_relaxed); }

  void note_run() {
    if (is_new()) runs_.fetch_add(1, std::memory_order_relaxed);
  }
  // It has not run often enough to tell.
  bool is_new() const { return runs_.load(std::memory_order_relaxed) < kRunsToTell; }

 private:
  static constexpr uint32_t kRunsToTell = 100;

  std::atomic<bool> undeclared_{false};
  std::atomic<uint32_t> runs_{0};
};

}  // namespace guccho::scripting
