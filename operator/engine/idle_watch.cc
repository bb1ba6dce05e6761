// Which parts of a node's status end the idle time of its cluster.
#include "operator/engine/idle_watch.h"

#include <tuple>

namespace guccho::ops {
namespace {

// Short, since the whole round that follows waits for a silent node again.
constexpr Millis kProbeTimeout{300};

auto facts_of(const NodeStatus& s) {
  return std::tie(s.id, s.process, s.role, s.slots, s.current_epoch, s.config_epoch, s.cluster_ok, s.loading, s.in_sync,
                  s.in_sync_replicas, s.members, s.generation, s.awaiting_data, s.electorate, s.peers, s.draining,
                  s.persistence_error, s.cross_slot_commands, s.fencing_term, s.migrating, s.importing, s.intake,
                  s.shard_waits, s.set_aside, s.incomplete);
}

}  // namespace

IdleWatch::IdleWatch(const Observed& observed, NodeAdmin& nodes) {
  for (const auto& [place, status] : observed.nodes) {
    const NodeRef node{observed.world.find(place)->endpoints.admin, status.id, observed.world.credentials};
    if (!node_.admin.empty()) {
      nodes.disconnect(node);
      continue;
    }
    node_ = node;
    status_ = status;
    status_.memory = {};  // has a number for each slot
  }
}

bool IdleWatch::is_unchanged(NodeAdmin& nodes, std::stop_token stop) const {
  const auto answers = nodes.status({&node_, 1}, {kProbeTimeout, std::move(stop)});
  return answers.at(0) && facts_of(*answers[0]) == facts_of(status_);
}

}  // namespace guccho::ops
