// The faults of --defaults: what the default settings promise to outlast, and the orders of the usual tools.
//
// A power cut of one machine, or the crash of processes, destroys data. The promise covers one such fault at a time, so
// the next one waits until all nodes run again. All other faults overlap at will.
#pragma once

#include <string>
#include <vector>

#include "node/base/random.h"
#include "tests/sim/clients.h"
#include "tests/sim/nemesis.h"

namespace guccho::sim {

class DefaultFaults {
 public:
  DefaultFaults(World& world, Nemesis& nemesis, Clients& clients)
      : world_(world), nemesis_(nemesis), clients_(clients), rng_(world.rng.next()) {}

  void any();
  // Starts each node that is down, and lets no further fault begin.
  void calm_down();

  void crash_a_replica();
  // These two give an administrator's orders, and return what the cluster has not done yet.
  std::string admit_redis();
  std::string forget_redis();

 private:
  bool is_healed() const;
  void destroy();
  void end(const std::vector<int>& nodes, bool is_power_cut);
  void start(int node);
  void isolate_replica();
  void isolate_primary();
  void give_order();

  int any_node() { return static_cast<int>(rng_.below(static_cast<uint64_t>(world_.size()))); }
  Micros up_to(Micros most) { return Micros(static_cast<int64_t>(rng_.below(static_cast<uint64_t>(most.count())))); }

  World& world_;
  Nemesis& nemesis_;
  Clients& clients_;
  Rng rng_;
  bool calm_ = false;
};

}  // namespace guccho::sim
