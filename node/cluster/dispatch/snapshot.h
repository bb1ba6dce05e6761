// Makes the view and the text of nodes.conf.
#pragma once

#include <memory>
#include <vector>

#include "node/cluster/context.h"

namespace guccho::cluster {

class Snapshots : Context {
 public:
  using Context::Context;

  void publish_view();
  void publish_if_due(bool tick);

 private:
  NodeView node_view(const Node& n);
  std::vector<const Node*> view_order() const;
  std::shared_ptr<const SlotTable> slot_table() const;

  Instant view_at_{};
};

}  // namespace guccho::cluster
