// The flags PFAIL and FAIL of each node, and the reports behind them. The rules that set them are in failure.cc.
#pragma once

#include <vector>

#include "node/cluster/common/node.h"
#include "node/cluster/common/node_table.h"

namespace guccho::cluster {

class FailureDetector {
 public:
  // `now` is the time of the current step.
  FailureDetector(const Instant& now, NodeTable& nodes) : now_(now), nodes_(nodes) {}

  // The number of nodes in PFAIL.
  size_t suspects() const { return suspects_; }
  void set_suspected(const Node& node, bool suspected);
  // The node counts as unreachable here, but neither in gossip nor towards FAIL.
  void suspect_privately(const Node& node);
  // This process stood still. Its suspicions count for nobody until it observes them again.
  void outdate_suspicions();

  void mark_failed(const Node& node);
  void clear_failed(const Node& node) { nodes_.set_health(node, Health::kUp); }
  bool failed_as_owner(const Node& node) const { return node.failed_as_owner_; }
  Micros failed_for(const Node& node) const { return now_ - node.failed_at_; }

  // These two return false if the set of reporters stays the same.
  bool add_report(const Node& about, const NodeId& reporter);
  bool remove_report(const Node& about, const NodeId& reporter);
  // Drops the reports that are older than `validity`, and returns the others.
  const std::vector<FailureReport>& fresh_reports(const Node& about, Micros validity);

  void forget(const Node& node);

 private:
  const Instant& now_;
  NodeTable& nodes_;
  size_t suspects_ = 0;
};

}  // namespace guccho::cluster
