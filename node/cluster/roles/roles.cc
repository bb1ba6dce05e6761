// The checks and texts of CLUSTER REPLICATE and CLUSTER RESET are those of redis-server 7.0.
#include "node/cluster/roles/roles.h"

#include <fmt/core.h>

#include "node/cluster/acceptor/acceptor.h"
#include "node/cluster/availability/availability.h"
#include "node/cluster/copy/local_copy.h"
#include "node/cluster/election/election.h"
#include "node/cluster/failover/manual_failover.h"
#include "node/cluster/files/state_files.h"
#include "node/cluster/gossip/gossip.h"
#include "node/cluster/in_sync/in_sync_replicas.h"
#include "node/cluster/leftovers/leftovers.h"
#include "node/cluster/membership/membership.h"
#include "node/cluster/moves/slot_moves.h"
#include "node/cluster/ownership/slot_ownership.h"
#include "node/cluster/recovery/recovery.h"
#include "node/cluster/voters/voters.h"

namespace guccho::cluster {

void Roles::end_failovers() {
  election_->cancel();
  manual_failover_->end();
}

void Roles::take_over(const std::string& reason, Mandate mandate) {
  const Node* old_primary = self_->primary;
  step_->notice(reason);
  copy_->on_promotion(mandate);
  if (in_sync_->own_standing() != bus::Standing()) acceptor_->void_in_sync_sets_of(self_->id, self_->config_epoch);
  nodes_->make_primary(*self_);
  if (old_primary != nullptr) slots_->inherit_from(*old_primary);
  end_failovers();
  availability_->on_promotion();
  files_->must_save();
  step_->emit(PromoteSelf{reason});
  moves_->on_promotion();
  gossip_->broadcast_pong();
}

void Roles::follow(const Node& primary, const std::string& reason) {
  if (&primary == self_) return;
  availability_->on_following();
  copy_->before_following(primary);
  if (self_->is_primary()) {
    in_sync_->note_lost_slots();
    slots_->unassign_all(*self_);
    nodes_->make_replica(*self_);
    moves_->on_demotion();
    recovery_->on_demotion(primary);
    copy_->on_demotion();
  }
  nodes_->set_primary_of(*self_, &primary);
  if (!primary.shard_id.is_null()) nodes_->set_shard_id(*self_, primary.shard_id);
  end_failovers();
  files_->save_state_file();
  files_->save_now();
  step_->emit(SetReplicaOf{primary.id, reason});
  // Announce the new role now. If the new primary restarts without its data, it must already know that this node has a
  // copy. Otherwise it would serve empty slots instead of waiting for this node to take over.
  gossip_->broadcast_pong();
}

void Roles::follow_primary_of_primary() {
  const Node* next = self_->primary != nullptr ? self_->primary->primary : nullptr;
  if (next != nullptr) follow(*next, "our primary became a replica itself");
}

// Records that the peer has become a replica. The peer's former replicas have no known primary until their heartbeats
// name their new primary.
void Roles::demote_peer(const Node& peer) {
  slots_->unassign_all(peer);
  nodes_->make_replica(peer);
  copy_->forget_root(peer);
  for (const Node* replica : std::vector(peer.replicas)) {
    // This node keeps the peer as its primary, so that follow_primary_of_primary() can find whom the peer now follows.
    if (replica == self_) continue;
    nodes_->set_primary_of(*replica, nullptr);
    if (replica->shard_id.is_null()) nodes_->set_shard_id(*replica, peer.shard_id);
    if (replica->shard_id == self_->shard_id) files_->save_state_file();
  }
}

void Roles::on_heartbeat(const Node& sender, const bus::Header& h) {
  if (sender.is_primary() == h.primary.has_value()) {
    h.primary ? demote_peer(sender) : nodes_->make_primary(sender);
    files_->note_news();
  }
  const Node* primary = h.primary ? nodes_->find(*h.primary) : nullptr;
  if (primary == nullptr || primary == &sender || primary == sender.primary) return;
  nodes_->set_primary_of(sender, primary);
  files_->note_news();
}

Answer Roles::handle(const request::Replicate& r) {
  using enum Refusal::Kind;
  const Node* primary = nodes_->find_member(r.primary);
  if (primary == nullptr) return refuse_unknown(r.primary);
  if (primary == self_) return refuse(kNamesSelf, "ERR Can't replicate myself");
  if (primary->is_replica()) return refuse(kPeerIsReplica, "ERR I can only replicate a master, not a replica.");
  if (self_->is_primary() && (self_->owns_slots() || !copy_->non_empty().empty() || moves_->has_offered_claim())) {
    return refuse(kNotEmpty, "ERR To set a master the node must be empty and without assigned slots.");
  }
  if (self_->primary != primary) copy_->release_redundant_copy();
  follow(*primary, "CLUSTER REPLICATE");
  files_->must_save();
  return "OK";
}

Answer Roles::handle(const request::Detach&) {
  if (self_->is_primary()) return "OK";
  nodes_->make_primary(*self_);
  nodes_->set_shard_id(*self_, step_->rng.node_id());
  end_failovers();
  moves_->on_detach();
  copy_->on_detach();
  files_->must_save();
  step_->emit(FlushData{});
  step_->emit(PromoteSelf{"CLUSTER REPLICATE NO ONE"});
  gossip_->broadcast_pong();
  return "OK";
}

Answer Roles::handle(const request::Reset& r) {
  if (self_->is_primary() && !copy_->non_empty().empty())
    return refuse(Refusal::Kind::kNotEmpty, "ERR CLUSTER RESET can't be called with master nodes containing keys");
  const bool was_replica = self_->is_replica();
  nodes_->make_primary(*self_);
  end_failovers();
  slots_->reset();
  moves_->reset();
  membership_->leave_cluster();
  if (was_replica) {
    step_->emit(FlushData{});
    step_->emit(PromoteSelf{"CLUSTER RESET"});
  }
  recovery_->reset();
  leftovers_->reset();
  voters_->reset(r.hard);
  acceptor_->reset(r.hard);
  nodes_->set_shard_id(*self_, step_->rng.node_id());
  if (r.hard) {
    nodes_->set_config_epoch(*self_, ConfigEpoch());
    membership_->take_new_id();
    step_->notice(fmt::format("Node hard reset, now I'm {}", self_->id.view()));
  }
  copy_->reset();
  files_->must_save();
  return "OK";
}

}  // namespace guccho::cluster
