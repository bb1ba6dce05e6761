// Executions in which two things exist that should be one. The seed chooses the execution, the shape and the times.
//
//   original_undisturbed   a process from a copied volume serves nothing, and changes no role and no address
//   moved_node_returns     a node whose volume moved to another machine is taken there
//   clusters_stay_apart    a MEET between two clusters with slots costs neither of them a key
#pragma once

#include "tests/sim/keyed/keyed_cluster.h"

namespace guccho::sim {

void play_identities(KeyedCluster& cluster, uint64_t seed);

}  // namespace guccho::sim
