// The cluster at the start of a run, and the changes that the operator is asked for.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "tests/sim/whole/operated_cluster.h"

namespace guccho::ops {

struct Setup {
  int primaries = 3;
  int replicas = 1;
  sim::Persistence persistence = sim::Persistence::kNone;
  bool acknowledges_replica = false;
  bool has_pods = true;      // otherwise the nodes are local processes
  bool is_released = false;  // the nodes are of the last release
  int machines = 3;
  bool has_local_volumes = false;  // a stranded pod then gets its successor after a short time

  std::string str() const;
};

void create_cluster(OperatedCluster& cluster, const Setup& setup);

struct Change {
  std::string_view name;
  void (*apply)(OperatedCluster&);
  // Adapts the setup of a sweep.
  void (*prepare)(Setup&) = nullptr;
  // No peer is left to notice an old or a copied volume. Only sweeps play such a change.
  bool leaves_one_node = false;
  // Takes back the part of the change that is not in the spec.
  void (*revert)(OperatedCluster&) = nullptr;
  bool needs_local_volumes = false;  // only some random runs have them
};

std::span<const Change> all_changes();
// Those that need no local volumes.
std::span<const Change> common_changes();

// Takes back each drain, and each loss of a machine.
void restore_machines(OperatedCluster& cluster);

}  // namespace guccho::ops
