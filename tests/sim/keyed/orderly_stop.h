// The end of a node after SIGTERM.
#pragma once

#include "tests/sim/keyed/keyed_cluster.h"

namespace guccho::sim {

// The node hands its role over, serves on for `linger`, hands over again, waits for its replicas, saves and ends.
void stop_in_order(KeyedCluster& cluster, KeyedNode& node, Millis linger);

}  // namespace guccho::sim
