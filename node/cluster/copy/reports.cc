// Handles the runtime's reports about the data.
#include "node/cluster/copy/local_copy.h"
#include "node/cluster/files/state_files.h"
#include "node/cluster/gossip/gossip.h"

namespace guccho::cluster {

void LocalCopy::on_event(const FilesFound& e) {
  if (!is_loaded_) history_ = e.history;
}

void LocalCopy::on_event(const DatasetLoaded& e) {
  is_loaded_ = true;
  history_ = e.history;
  non_empty_ = e.non_empty;
  replication_.offset = e.offset;
  step_->changed(Urgency::kNow);
  if (self_->is_primary()) return;
  // A replica's files always count as partial, since the primary may have taken more writes while the replica was down.
  is_partial_ = e.outcome != DatasetLoaded::Outcome::kNothing;
  if (!is_partial_ && held_ != HeldData()) hold({});
  if (self_->primary == nullptr) return;
  // If the files have keys from an unknown node, this replica stopped before it recorded where the keys came from.
  // Assume that they came from its primary. Assume nothing about empty files, which may predate the first sync.
  if (is_partial_ && !e.non_empty.empty() && held_.source.is_null()) hold({.source = self_->primary->id});
  step_->emit(SetReplicaOf{.primary = self_->primary->id, .reason = "as before the restart"});
  if (self_->primary->is_guccho()) gossip_->send_ping(*self_->primary);
}

void LocalCopy::on_event(const DatasetStatus& e) {
  non_empty_ = e.non_empty;
  has_other_databases_ = e.other_databases;
}

void LocalCopy::on_event(const ReplicationStatus& e) {
  step_->changed(e.boot != replication_.boot ? Urgency::kTick : Urgency::kRefresh);
  if (e.link_up || replication_.link_up) linked_until_ = e.last_interaction;
  if (is_loaded_) history_ = e.history;
  replication_ = e;
}

// Called when this node's files stop receiving its writes, for example because the AOF was turned off.
//
// The files may carry a mark that says "these files have every acknowledged write of data generation G". Suppose that
// this node takes more writes in generation G, and then restarts. It would believe the mark, and not notice that those
// writes are gone. So this node begins a new generation, which the mark does not cover.
void LocalCopy::on_event(const FilesEnded&) {
  if (!is_loaded_ || !self_->is_primary() || held_.source != self_->id) return;
  generation_ = next_generation();
  hold_own_data();
  step_->changed(Urgency::kNow);
}

void LocalCopy::on_event(const SyncedFrom& e) {
  const Node* primary = nodes_->find(e.primary);
  // Ignore the sync if this node was promoted in the meantime, since it now holds its own data.
  if (primary == nullptr || self_->is_primary()) return;
  is_partial_ = false;
  primary_reached_ = ReplOffset();
  forget_witnesses();
  history_ = e.history;
  if (primary == self_->primary) {
    if (history_.root != TimelineName()) rename_root(*primary, history_.root);
    if (std::exchange(released_root_, TimelineName()) != TimelineName()) {
      files_->save_state_file();
      step_->changed(Urgency::kTick);
    }
  }
  // Record which node and which data generation this copy came from. Normally that is the generation in the primary's
  // last heartbeat. But suppose that the primary restarted just after the sync, and now waits for a replica to take
  // over. Its heartbeats then name a new generation. A waiting primary feeds no replica, so this copy must come from an
  // earlier generation. In that case, leave the generation unknown.
  const bool is_named = primary->generation_heard && !primary->generation.awaiting_takeover;
  const HeldData synced{e.primary, is_named ? primary->generation.generation : DataGeneration()};
  if (synced == held_) return;
  hold(synced);
  step_->changed(Urgency::kTick);
}

void LocalCopy::on_event(const DataDropped&) {
  hold({});
  history_ = {};
  is_partial_ = false;
  step_->changed(Urgency::kNow);
}

}  // namespace guccho::cluster
