// Makes a node's status as node/admin/translate.cc and operator/backend/nodes/translate.cc do, without protobuf.
#pragma once

#include <memory>
#include <vector>

#include "operator/model/node_status.h"
#include "tests/sim/keyed/keyed_cluster.h"

namespace guccho::ops {

class StatusReader {
 public:
  // The node has a view.
  NodeStatus read(const sim::KeyedNode& node, const sim::KeyedCluster& cluster);

 private:
  void read_view(const cluster::View& view, NodeStatus& out);

  // Most views share their table of slots, whose ranges take long to find.
  std::shared_ptr<const cluster::SlotTable> table_;
  std::vector<std::vector<SlotRange>> ranges_;  // by the owner's index
};

}  // namespace guccho::ops
