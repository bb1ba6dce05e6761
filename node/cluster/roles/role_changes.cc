// Each change of the role saves the state, and tells the runtime and the peers.
#include "node/cluster/roles/role_changes.h"

#include "node/cluster/acceptor/acceptor.h"
#include "node/cluster/copy/local_copy.h"
#include "node/cluster/election/election.h"
#include "node/cluster/failover/manual_failover.h"
#include "node/cluster/files/state_files.h"
#include "node/cluster/gossip/gossip.h"
#include "node/cluster/in_sync/in_sync_replicas.h"
#include "node/cluster/moves/slot_moves.h"
#include "node/cluster/ownership/slot_ownership.h"
#include "node/cluster/recovery/recovery.h"
#include "node/cluster/state/service_state.h"

namespace guccho::cluster {

void RoleChanges::take_over(const std::string& reason) {
  const Node* old = self_->primary;
  step_->notice(reason);
  copy_->on_promotion();
  if (in_sync_->own_standing() != bus::Standing()) acceptor_->void_in_sync_sets_of(self_->id, self_->config_epoch);
  nodes_->make_primary(*self_);

  if (old != nullptr) slots_->inherit_from(*old);

  election_->cancel();
  manual_failover_->end();
  service_.minority_since.reset();  // whoever let us take over knows of no other
  files_->must_save();
  step_->emit(PromoteSelf{.reason = reason});
  moves_->on_promotion();
  gossip_->broadcast_pong();
}

void RoleChanges::on_heartbeat(const Node& sender, const bus::Header& h) {
  if (!h.primary) {
    if (!sender.is_primary()) {
      nodes_->make_primary(sender);
      files_->note_news();
    }
    return;
  }
  if (sender.is_primary()) {
    slots_->unassign_all(sender);
    nodes_->make_replica(sender);
    copy_->forget_root(sender);
    for (const Node* r : std::vector(sender.replicas)) {
      if (r == self_) continue;
      nodes_->set_primary_of(*r, nullptr);
      if (r->shard_id.is_null()) nodes_->set_shard_id(*r, sender.shard_id);
      if (r->shard_id == self_->shard_id) files_->save_state_file();
    }
    files_->note_news();
  }
  const Node* primary = nodes_->find(*h.primary);
  if (primary != nullptr && primary != &sender && sender.primary != primary) {
    nodes_->set_primary_of(sender, primary);
    files_->note_news();
  }
}

void RoleChanges::follow_primary_of_primary() {
  const Node* next = self_->primary != nullptr ? self_->primary->primary : nullptr;
  if (next != nullptr) follow(*next, "our primary became a replica itself");
}

void RoleChanges::follow(const Node& primary, const std::string& reason) {
  if (self_ == &primary) return;
  service_.started_as_primary = false;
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
  if (!primary.shard_id.is_null()) {
    nodes_->set_shard_id(*self_, primary.shard_id);
  }
  files_->save_state_file();
  election_->cancel();
  manual_failover_->end();
  files_->save_now();
  step_->emit(SetReplicaOf{.primary = primary.id, .reason = reason});
  // The new primary must know at once who holds its data, should it be restarted without it.
  gossip_->broadcast_pong();
}

}  // namespace guccho::cluster
