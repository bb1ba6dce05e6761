// A Redis node without slots, as the members see it: it answers their heartbeats, and sends none of Guccho's fields.
#pragma once

#include "tests/sim/core_process.h"

namespace guccho::sim {

class RedisNode final : public CoreProcess {
 public:
  RedisNode(Simulation& world, int index, NodeId id, NodeClock clock) : CoreProcess(world, index, id, clock, {}) {}

  void start();

 private:
  void on_effect(const cluster::Effect& /*effect*/) override {}
  void on_view(const cluster::View* /*old*/) override {}
  void on_stop() override {}
  cluster::DatasetStatus dataset_status() const override { return {}; }
};

}  // namespace guccho::sim
