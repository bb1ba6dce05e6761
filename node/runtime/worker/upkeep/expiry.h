// A primary's active cycle: it deletes the due keys and due hash fields of one worker, in a quarter of its time at
// most.
#pragma once

#include <cstdint>

#include "node/runtime/worker/core/worker_state.h"
#include "node/runtime/worker/execution/execute.h"
#include "node/slots/slots.h"
#include "node/store/keyspace.h"

namespace guccho::runtime {

class Expiry {
 public:
  struct Uses {
    Executor& executor;
  };
  Expiry(WorkerState& worker, const Uses& uses) : worker_(worker), uses_(uses) {}

  // Due keys are left, so the next turn should take another step.
  bool has_more() const { return has_more_; }
  bool is_due(uint64_t now) const { return has_more_ && now >= not_before_; }
  void begin_cycle() { has_more_ = true; }
  void step();

 private:
  bool expire_in(Database db, store::Keyspace& keyspace);

  WorkerState& worker_;
  NodeState& node_ = worker_.node();
  const Uses uses_;
  bool has_more_ = false;
  uint64_t not_before_ = 0;  // by nanos_now()
};

}  // namespace guccho::runtime
