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

  // It was undone, since it needed keys that another worker was using. Its later runs begin with all partitions.
  void note_partition_conflict() { needs_all_partitions_.store(true, std::memory_order_relaxed); }
  bool needs_all_partitions() const { return needs_all_partitions_.load(std::memory_order_relaxed); }

  void note_run() {
    if (is_new()) runs_.fetch_add(1, std::memory_order_relaxed);
  }
  // It has not run often enough to tell.
  bool is_new() const { return runs_.load(std::memory_order_relaxed) < kRunsToTell; }

  // On the router port of several primaries, it needed a slot that it had not declared. Its next runs begin with locks.
  void note_spanning() {
    spanning_runs_.store(kSpanningRuns, std::memory_order_relaxed);
    routed_.store(0, std::memory_order_relaxed);
  }
  bool begins_with_locks() const { return spanning_runs_.load(std::memory_order_relaxed) > 0; }
  // Until this is false, a router runs it alone among the commands of its connection.
  bool may_span() const { return routed_.load(std::memory_order_relaxed) < kRunsToTell; }
  void note_routed() {
    if (begins_with_locks()) spanning_runs_.fetch_sub(1, std::memory_order_relaxed);
    if (may_span()) routed_.fetch_add(1, std::memory_order_relaxed);
  }

 private:
  static constexpr int32_t kSpanningRuns = 8;
  static constexpr uint32_t kRunsToTell = 100;

  std::atomic<bool> undeclared_{false};
  std::atomic<bool> needs_all_partitions_{false};
  std::atomic<uint32_t> runs_{0};
  std::atomic<uint32_t> routed_{0};
  std::atomic<int32_t> spanning_runs_{0};
};

}  // namespace guccho::scripting
