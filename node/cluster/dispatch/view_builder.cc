// Builds and publishes views. Building a view costs O(nodes), so only an urgent change is published at once.
#include "node/cluster/dispatch/view_builder.h"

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

NodeView ViewBuilder::view_of(const Node& node) const {
  const Address& address = node.address;
  NodeView v{.id = node.id,
             .ip = address.ip,
             .tcp_port = config_.tls_cluster ? address.other_port : address.port,
             .tls_port = config_.tls_cluster ? address.port : address.other_port,
             .bus_port = address.bus_port,
             .ports_confirmed = node.ports_confirmed,
             .hostname = node.hostname,
             .client = node.client,
             .zone = node.zone,
             .flags = node.flags,
             .config_epoch = node.config_epoch,
             .link_up = &node == self_ || links_->is_open(node),
             .offset = &node == self_ ? copy_->replication().offset : node.offset,
             .shard_id = node.shard_id,
             .version = node.version,
             .generation = &node == self_ ? copy_->generation_info() : node.generation,
             .slot_count = node.slot_count};
  if (node.primary != nullptr) {
    v.primary = positions_[*node.primary];
    v.primary_id = node.primary->id;
  }
  if (const auto since = failures_->awaited_since(node)) v.ping_sent = step_->to_wall(*since);
  if (const auto at = failures_->answered_at(node)) v.pong_received = step_->to_wall(*at);
  return v;
}

// Builds the slot table. If the set of nodes is unchanged, copies the last table and updates only the changed slots.
std::shared_ptr<const SlotTable> ViewBuilder::slot_table() const {
  auto table = std::make_shared<SlotTable>();
  const auto update = [&](Slot s) {
    table->owner[s.value] = slots_->owner(s) != nullptr ? positions_[*slots_->owner(s)] : kNoNode;
  };
  if (step_->changes.has_membership()) {
    for (Slot s; s.value < kSlotCount; ++s.value) update(s);
  } else {
    table->owner = step_->view->slots->owner;
    step_->changes.slots().for_each(update);
  }
  moves_->describe(*table);
  table->assigned = slots_->assigned();
  return table;
}

void ViewBuilder::build() {
  gossip_->update_digests();
  std::vector<const Node*> order(nodes_->begin(), nodes_->end());
  std::ranges::stable_partition(order, [this](const Node* n) { return n == self_; });
  for (size_t i = 0; i < order.size(); ++i) positions_[*order[i]] = static_cast<NodeIndex>(i);
  View v{.slots = step_->changes.has_topology() ? slot_table() : step_->view->slots};
  v.nodes.reserve(order.size());
  for (const Node* n : order) v.nodes.push_back(view_of(*n));
  v.current_epoch = acceptor_->current_epoch();
  v.last_vote_epoch = acceptor_->last_vote();
  v.cluster_ok = availability_->is_serving();
  v.down_reason = availability_->down_reason();
  v.shard_waits = availability_->shard_wait().value_or("");
  v.lone = membership_->is_lone();
  v.forgotten = membership_->is_forgotten();
  v.size = voters_->census().size;
  v.slots_pfail = voters_->census().slots_pfail;
  v.slots_fail = voters_->census().slots_fail;
  v.electorate = {!voters_->votes_by_list(), voters_->list(), voters_->no_automatic_failover(),
                  voters_->is_voter(*self_)};
  v.placement = self_->placement;
  copy_->describe(v);
  v.leftovers = leftovers_->proven();
  if (moves_->is_arriving()) {
    for (const Node* peer : nodes_->shard_peers(*self_)) v.shard_peers.push_back(peer->id);
  }
  v.acknowledges_replica = in_sync_->is_required();
  v.acknowledge_fallback = in_sync_->fallback();
  v.sync_order = in_sync_->sync_order();
  v.member_rule = in_sync_->rule();
  v.members = in_sync_->shown_replicas();
  v.writes_paused = manual_failover_->is_paused();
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
  built_at_ = now();
}

void ViewBuilder::publish_if_due(bool is_tick) {
  const Urgency urgency = step_->changes.urgency();
  const Instant paced = built_at_ + nodes_->pace();
  if (urgency == Urgency::kSoon && now() < paced) return step_->wake_at(paced);
  const bool is_due = urgency >= Urgency::kSoon || (urgency == Urgency::kTick && is_tick && now() >= paced) ||
                      (urgency == Urgency::kRefresh && now() - built_at_ >= config_.view_refresh);
  if (!is_due) return;
  build();
  step_->changes.view_published();
  // Publish the view before the other queued effects. If this node has lost a role or a slot, the workers must know
  // before any peer does. Otherwise they could still accept writes after another node has taken over.
  step_->promises.insert(step_->promises.begin(), PublishView{step_->view});
}

}  // namespace guccho::cluster
