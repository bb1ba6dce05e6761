// The state as workers and CLUSTER commands see it, and as nodes.conf stores it.
#include "node/cluster/dispatch/snapshot.h"

#include "node/cluster/acceptor/acceptor.h"
#include "node/cluster/availability/availability.h"
#include "node/cluster/copy/local_copy.h"
#include "node/cluster/failover/manual_failover.h"
#include "node/cluster/failures/failure_detector.h"
#include "node/cluster/gossip/gossip.h"
#include "node/cluster/in_sync/in_sync_replicas.h"
#include "node/cluster/leftovers/leftovers.h"
#include "node/cluster/links/links.h"
#include "node/cluster/membership/membership.h"
#include "node/cluster/moves/slot_moves.h"
#include "node/cluster/ownership/slot_ownership.h"
#include "node/cluster/voters/voters.h"

namespace guccho::cluster {

NodeView Snapshots::node_view(const Node& n) {
  NodeView v{.id = n.id,
             .ip = n.address.ip,
             .tcp_port = config_.tls_cluster ? n.address.other_port : n.address.port,
             .tls_port = config_.tls_cluster ? n.address.port : n.address.other_port,
             .bus_port = n.address.bus_port,
             .ports_confirmed = n.ports_confirmed,
             .hostname = n.hostname,
             .client = n.client,
             .zone = n.zone,
             .flags = n.flags,
             .config_epoch = n.config_epoch,
             .link_up = &n == self_ || links_->is_open(n),
             .offset = &n == self_ ? copy_->replication().offset : n.offset,
             .shard_id = n.shard_id,
             .version = n.version,
             .generation = &n == self_ ? copy_->generation_info() : n.generation,
             .slot_count = n.slot_count};
  if (n.primary != nullptr) {
    v.primary = n.primary->view_index;
    v.primary_id = n.primary->id;
  }
  if (failures_->awaited_since(n)) v.ping_sent = step_->to_wall(*failures_->awaited_since(n));
  if (failures_->answered_at(n)) v.pong_received = step_->to_wall(*failures_->answered_at(n));
  return v;
}

// Ourselves first, the others ascending by name.
std::vector<const Node*> Snapshots::view_order() const {
  std::vector<const Node*> out{self_};
  for (const Node* n : *nodes_) {
    if (n != self_) out.push_back(n);
  }
  for (size_t i = 0; i < out.size(); ++i) out[i]->view_index = static_cast<NodeIndex>(i);
  return out;
}

// Of the old table only what changed is looked at, while the nodes are at the same places.
std::shared_ptr<const SlotTable> Snapshots::slot_table() const {
  const auto index_of = [&](uint16_t s) {
    return slots_->owner(Slot(s)) != nullptr ? slots_->owner(Slot(s))->view_index : kNoNode;
  };
  std::shared_ptr<SlotTable> table;
  if (step_->view == nullptr || step_->changes.has_membership()) {
    table = std::make_shared<SlotTable>();
    for (uint16_t s = 0; s < kSlotCount; ++s) table->owner[s] = index_of(s);
  } else {
    table = std::make_shared<SlotTable>(*step_->view->slots);
    step_->changes.slots().for_each([&](Slot s) { table->owner[s.value] = index_of(s.value); });
    table->migrating.clear();
    table->importing.clear();
  }
  moves_->describe(*table);
  table->assigned = slots_->assigned();
  return table;
}

void Snapshots::publish_view() {
  gossip_->update_digests();
  View v;
  const std::vector<const Node*> order = view_order();
  v.slots = step_->changes.has_topology() || step_->view == nullptr ? slot_table() : step_->view->slots;
  v.nodes.reserve(order.size());
  for (const Node* n : order) v.nodes.push_back(node_view(*n));
  v.current_epoch = acceptor_->current_epoch();
  v.last_vote_epoch = acceptor_->last_vote();
  v.cluster_ok = availability_->is_serving();
  v.lone = membership_->is_lone();
  v.down_reason = availability_->down_reason();
  v.size = voters_->census().size;
  v.slots_pfail = voters_->census().slots_pfail;
  v.slots_fail = voters_->census().slots_fail;
  v.electorate = {.primaries = !voters_->votes_by_list(),
                  .voters = voters_->list(),
                  .no_automatic_failover = voters_->no_automatic_failover()};
  v.electorate.is_voter = voters_->is_voter(*self_);
  v.placement = self_->placement;
  v.shard_waits = availability_->shard_wait().value_or("");
  copy_->describe(v);
  v.leftovers = leftovers_->proven();

  if (moves_->is_arriving()) {
    for (const Node* peer : nodes_->shard_peers(*self_)) v.shard_peers.push_back(peer->id);
  }
  v.member_rule = in_sync_->rule();
  v.members = in_sync_->shown_replicas();
  v.writes_paused = manual_failover_->is_paused();
  v.forgotten = membership_->is_forgotten();
  v.stats = step_->stats;
  v.version = step_->view == nullptr ? 1 : step_->view->version + 1;
  v.allow_reads_when_down = config_.allow_reads_when_down;
  v.allow_pubsubshard_when_down = config_.allow_pubsubshard_when_down;
  v.require_full_coverage = config_.require_full_coverage;
  v.tls_cluster = config_.tls_cluster;
  v.preferred_endpoint = config_.preferred_endpoint;
  v.names_for_tls = config_.names_for_tls;
  v.addresses = config_.addresses;
  v.made_at = step_->wall;
  step_->changes.view_built();
  step_->view = std::make_shared<const View>(std::move(v));
  view_at_ = now();
}

void Snapshots::publish_if_due(bool tick) {
  const Instant paced = view_at_ + nodes_->pace();
  const bool due = step_->changes.urgency() == Urgency::kNow ||
                   (step_->changes.urgency() == Urgency::kSoon && now() >= paced) ||
                   (step_->changes.urgency() == Urgency::kTick && tick && now() >= paced) ||
                   (step_->changes.urgency() == Urgency::kRefresh && now() - view_at_ >= config_.view_refresh);
  if (!due) {
    if (step_->changes.urgency() == Urgency::kSoon) step_->wake_at(paced);
    return;
  }
  publish_view();
  step_->changes.view_published();
  // First of all: a view that takes a role or a slot away is in force before anything that follows from it.
  step_->promises.insert(step_->promises.begin(), PublishView{.view = step_->view});
}

}  // namespace guccho::cluster
