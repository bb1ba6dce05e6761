// Watches a settled cluster through one node. A connection takes about 200 kB, so an operator with many clusters keeps
// only one for each. That node's view shows a failover, moved slots and a silent peer. A node that hangs or loses its
// replication link also fails its readiness probe, which wakes the cluster.
// Nothing is planned from this node's answer: any difference leads to a whole round.
#pragma once

#include "operator/backend/node_admin.h"
#include "operator/plan/plan.h"

namespace guccho::ops {

class IdleWatch {
 public:
  // The longest time between two whole rounds. Only these show the rest, such as another node's full disk.
  static constexpr Millis kLongest{60'000};

  // Closes the connections to all other nodes. At least one node must have answered.
  IdleWatch(const Observed& observed, NodeAdmin& nodes);

  // True when the node answers at once, and with the same facts as in that observation.
  bool is_unchanged(NodeAdmin& nodes, std::stop_token stop) const;

 private:
  NodeRef node_;
  NodeStatus status_;
};

}  // namespace guccho::ops
