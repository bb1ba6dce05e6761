// Makes the view and the text of nodes.conf.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "node/cluster/context.h"
#include "node/cluster/state/move_state.h"

namespace guccho::cluster {

class Snapshots : Context {
 public:
  using Context::Context;

  void publish_view();
  std::string nodes_conf_text();
  void publish_if_due(bool tick);

 private:
  NodeView node_view(const Node& n);
  std::vector<const Node*> view_order() const;
  void add_moving(const std::map<uint16_t, NodeId>& by_key, const WholeSlots& whole, bool ours, bool in_doubt,
                  std::vector<SlotTable::Moving>& out) const;
  std::shared_ptr<const SlotTable> slot_table() const;
  std::string_view slot_text_of(const Node& n);

  Instant view_at_{};
};

}  // namespace guccho::cluster
