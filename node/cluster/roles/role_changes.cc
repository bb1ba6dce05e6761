// Each change of the role saves the state, and tells the runtime and the peers.
#include "node/cluster/roles/role_changes.h"

#include <fmt/core.h>

#include "node/cluster/acceptor/acceptor.h"
#include "node/cluster/copy/local_copy.h"
#include "node/cluster/election/election.h"
#include "node/cluster/failover/manual_failover.h"
#include "node/cluster/files/state_files.h"
#include "node/cluster/gossip/gossip.h"
#include "node/cluster/in_sync/in_sync_replicas.h"
#include "node/cluster/recovery/recovery.h"
#include "node/cluster/roles/shard_moves.h"
#include "node/cluster/state/move_state.h"
#include "node/cluster/state/service_state.h"
#include "node/cluster/state/slot_owners.h"

namespace guccho::cluster {

void RoleChanges::take_over(const std::string& reason) {
  const Node* old = self_->primary;
  step_->notice(reason);
  copy_->on_promotion();
  if (in_sync_->own_standing() != bus::Standing()) acceptor_->void_in_sync_sets_of(self_->id, self_->config_epoch);
  nodes_->make_primary(*self_);

  if (old != nullptr) {
    if (const auto slots = slots_.claimed_by(*old)) {
      slots->for_each([&](Slot s) { slots_.assign(s, *self_); });
    }
  }

  election_->cancel();
  manual_failover_->end();
  service_.minority_since.reset();  // whoever let us take over knows of no other
  files_->must_save();
  step_->emit(PromoteSelf{.reason = reason});
  move_news_.inherit_moves();
  gossip_->broadcast_pong();
}

bool RoleChanges::bump_epoch_without_consensus() {
  uint64_t greatest = acceptor_->current_epoch().value;
  for (const Node* n : *nodes_) greatest = std::max(greatest, n->config_epoch.value);
  const uint64_t mine = self_->config_epoch.value;
  if (mine != 0 && mine == greatest) return false;
  acceptor_->observe_epoch(CurrentEpoch(greatest + 1));
  nodes_->set_config_epoch(*self_, ConfigEpoch(acceptor_->current_epoch().value));
  files_->must_save();
  step_->notice(fmt::format("New configEpoch set to {}", self_->config_epoch.value));
  return true;
}

void RoleChanges::follow(const Node& primary, const std::string& reason) {
  if (self_ == &primary) return;
  service_.started_as_primary = false;
  copy_->before_following(primary);
  if (self_->is_primary()) {
    in_sync_->note_lost_slots();
    slots_.unassign_all(*self_);
    nodes_->make_replica(*self_);
    moves_.migrating.clear();
    moves_.importing.clear();
    moves_.leaving = moves_.receiving = {};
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
