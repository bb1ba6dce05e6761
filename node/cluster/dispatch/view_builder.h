// Makes the view, which is the state as workers and CLUSTER commands see it.
#pragma once

#include <memory>

#include "node/cluster/common/per_node.h"
#include "node/cluster/context.h"

namespace guccho::cluster {

class ViewBuilder : Context {
 public:
  using Context::Context;

  void build();
  void publish_if_due(bool is_tick);

 private:
  NodeView view_of(const Node& node) const;
  std::shared_ptr<const SlotTable> slot_table() const;

  PerNode<NodeIndex> positions_;
  Instant built_at_{};
};

}  // namespace guccho::cluster
