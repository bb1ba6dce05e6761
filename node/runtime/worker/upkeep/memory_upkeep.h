// Gives back the memory that a worker can do without, and closes clients that hoard memory at the limit.
#pragma once

#include "node/base/relaxed.h"
#include "node/runtime/worker/connection/connection_table.h"
#include "node/runtime/worker/connection/memory_gate.h"
#include "node/runtime/worker/core/worker_state.h"
#include "node/runtime/worker/execution/eviction.h"
#include "node/runtime/worker/upkeep/defragment.h"

namespace guccho::runtime {

class MemoryUpkeep {
 public:
  struct Uses {
    ConnectionTable& connections;
    MemoryGate& memory_gate;
    Eviction& eviction;
    Defragmenter& defragmenter;
  };
  MemoryUpkeep(WorkerState& worker, const Uses& uses) : worker_(worker), uses_(uses) {}

  // In each turn for which MemoryGate::needs_turn() holds.
  void turn();
  // About ten times a second.
  void look_after_clients(bool once_a_second);

  // ---- with the worker's partition ----
  void give_back_if_due();
  // About ten times a second.
  void look_after_partition();

  // ---- for the account; any thread ----
  uint64_t queue_bytes() const { return queue_bytes_.get(); }
  uint64_t largest_value() const { return largest_value_.get(); }

 private:
  void close_hoarding_clients();

  WorkerState& worker_;
  NodeState& node_ = worker_.node();
  const Uses uses_;
  uint64_t next_give_back_ = 0;
  bool is_give_back_due_ = false;
  Relaxed<uint64_t> queue_bytes_;
  Relaxed<uint64_t> largest_value_;
};

}  // namespace guccho::runtime
