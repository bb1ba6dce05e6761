// When a worker compacts its memory.
#pragma once

#include <vector>

#include "node/base/relaxed.h"
#include "node/runtime/worker/core/worker_state.h"
#include "node/store/keyspace.h"

namespace guccho::runtime {

class Defragmenter {
 public:
  explicit Defragmenter(WorkerState& worker) : worker_(worker) {}

  void watch_fragmentation();
  bool is_active() const { return effort_ != 0; }
  // When step() is due, by nanos_now().
  uint64_t next_step() const { return next_step_; }
  void step();
  // Fragmentation that compaction could not remove. Any thread.
  uint64_t settled_holes() const { return settled_holes_.get(); }

 private:
  bool watch_memory_limit();
  void step_thoroughly();

  WorkerState& worker_;
  store::Keyspace* keyspace_ = nullptr;  // the one that is compacted
  size_t looks_ = 0;
  const uint16_t workers_ = worker_.node().workers.size();
  unsigned effort_ = 0;  // percent of the thread's time
  uint64_t next_step_ = 0;
  uint64_t rest_until_ = 0;  // compaction was in vain
  size_t held_before_walk_ = 0;
  // Near the memory limit: a thorough walk is under way, and the holes that the last one left in each keyspace.
  bool thorough_ = false;
  size_t thorough_index_ = 0;
  size_t used_before_walk_ = 0;
  std::vector<size_t> settled_;
  Relaxed<uint64_t> settled_holes_;
};

}  // namespace guccho::runtime
