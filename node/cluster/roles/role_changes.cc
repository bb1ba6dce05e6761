// Each change of the role saves the state, and tells the runtime and the peers.
#include "node/cluster/roles/role_changes.h"

#include <fmt/core.h>

#include "node/cluster/acceptor/acceptor.h"
#include "node/cluster/files/state_files.h"
#include "node/cluster/gossip/gossip.h"
#include "node/cluster/persisted.h"
#include "node/cluster/queries/copy.h"
#include "node/cluster/queries/roster_checks.h"
#include "node/cluster/roles/generations.h"
#include "node/cluster/roles/lost_writes.h"
#include "node/cluster/roles/manual_failover.h"
#include "node/cluster/roles/outdated_copy.h"
#include "node/cluster/roles/roots.h"
#include "node/cluster/roles/shard_moves.h"
#include "node/cluster/state/candidacy.h"
#include "node/cluster/state/local_data.h"
#include "node/cluster/state/move_state.h"
#include "node/cluster/state/service_state.h"
#include "node/cluster/state/slot_owners.h"

namespace guccho::cluster {

void RoleChanges::on_event(const DataDropped&) {
  if (self_->is_primary()) return;
  own_.held = {};
  data_.history = {};
  data_.held_partial = false;
  files_->save_state_file();
  step_->changed(Urgency::kNow);
  // Votes that are on their way were asked for with the dropped data.
  election_.cancel();
  if (manual_.may_start) manual_failovers_.end();
}

// A node that joins a shard takes the shard's ID. Its former data would then count as the shard's, though it is none.
void RoleChanges::forget_empty_copy(const Node& primary) {
  if (own_.held.source == primary.id) return;
  if (!primary.shard_id.is_null() && primary.shard_id == self_->shard_id) return;
  SlotSet kept = data_.non_empty;
  kept -= moves_.remains;
  if (!kept.empty() && !copies_.leaves_emptied_shard(primary)) return;
  own_.held = {};
  data_.held_partial = false;
  files_->save_state_file();
}

void RoleChanges::take_over(const std::string& reason) {
  const Node* old = self_->primary;
  step_->notice(reason);
  if (old != nullptr && old->owns_slots()) lost_writes_.record_loss_by_promotion(*old);
  if (roster_checks_.own_standing() != bus::Standing()) acceptor_->void_in_sync_sets_of(self_->id, self_->config_epoch);
  nodes_->make_primary(*self_);
  own_.released_root = TimelineName();
  outdated_copy_.end();
  if (old != nullptr) {
    self_->root = old->root;
    if (const auto slots = slots_.claimed_by(*old)) {
      slots->for_each([&](Slot s) { slots_.assign(s, *self_); });
    }
  }
  generations_.begin_generation_as_primary();
  election_.cancel();
  manual_failovers_.end();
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

// Replies that wait for the members must not leave any more.
void RoleChanges::note_lost_slots() {
  ++members_.rule.losses;
  step_->changed(Urgency::kNow);
}

void RoleChanges::follow(const Node& primary, const std::string& reason) {
  if (self_ == &primary) return;
  service_.started_as_primary = false;
  roots_.release_moved_copy(primary);
  forget_empty_copy(primary);
  if (self_->primary != &primary) {
    data_.primary_reached = ReplOffset();
    data_.sightings.clear();
  }
  if (self_->is_primary()) {
    note_lost_slots();
    slots_.unassign_all(*self_);
    nodes_->make_replica(*self_);
    moves_.migrating.clear();
    moves_.importing.clear();
    moves_.leaving = moves_.receiving = {};
    // What we held as a primary is ours until the sync replaces it.
    if (data_.awaiting.active && data_.awaiting.bounded && !data_.non_empty.empty() &&
        !copies_.leaves_emptied_shard(primary)) {
      // Files that were too old to be served may be the shard's last copy, if the new primary loses its data too.
      own_.held = {.source = self_->id, .generation = DataGeneration()};
      data_.held_partial = true;
      files_->save_state_file();
    }
    data_.awaiting = AwaitingTakeover();
    data_.shard_made_up = false;
    self_->root = {};
  }
  if (self_->primary != &primary && data_.replication.link_up) {
    // What the runtime said last was about the link to another.
    data_.replication.link_up = false;
    data_.replication.down_since = now();
  }
  nodes_->set_primary_of(*self_, &primary);
  if (!primary.shard_id.is_null()) {
    nodes_->set_shard_id(*self_, primary.shard_id);
  }
  files_->save_state_file();
  election_.cancel();
  manual_failovers_.end();
  files_->save_now();
  step_->emit(SetReplicaOf{.primary = primary.id, .reason = reason});
  // The new primary must know at once who holds its data, should it be restarted without it.
  gossip_->broadcast_pong();
}

}  // namespace guccho::cluster
