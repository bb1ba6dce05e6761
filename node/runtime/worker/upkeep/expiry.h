// A primary's active cycle: it deletes the due keys and due hash fields of one worker, in a quarter of its time at
// most.
#pragma once

#include <cstdint>

#include "node/slots/slots.h"
#include "node/store/keyspace.h"

namespace guccho::runtime {

class NodeState;
class Worker;

class Expiry {
 public:
  Expiry(Worker& worker, NodeState& node) : worker_(worker), node_(node) {}

  // Due keys are left, so the next turn should take another step.
  bool has_more() const { return has_more_; }
  void begin_cycle() { has_more_ = true; }
  void step();

 private:
  bool expire_in(Database db, store::Keyspace& keyspace);

  Worker& worker_;
  NodeState& node_;
  bool has_more_ = false;
  uint64_t not_before_ = 0;  // by nanos_now()
};

}  // namespace guccho::runtime
