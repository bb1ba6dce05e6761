// Keeps the record of whose data this node holds, through restarts and changes of its role.
#include "node/cluster/availability/availability.h"
#include "node/cluster/copy/local_copy.h"
#include "node/cluster/failures/failure_detector.h"
#include "node/cluster/files/state_files.h"
#include "node/cluster/leftovers/leftovers.h"
#include "node/cluster/moves/slot_moves.h"

namespace guccho::cluster {

void LocalCopy::restore(const PersistedData& stored) {
  generation_ = stored.own.generation;
  base_ = stored.own.base;
  is_loss_accepted_ = stored.own.loss_accepted;
  held_ = stored.own.held;
  outdated_until_ = stored.own.outdated;
  // A primary has crashed before it saved its new role. It releases its copy again when it follows another node.
  if (!self_->is_primary()) released_root_ = stored.own.released_root;
  loss_ = stored.own.loss;
  for (const auto& [id, root] : stored.own.roots) {
    if (const Node* n = nodes_->find(id)) roots_[*n] = root;
  }
}

void LocalCopy::store(OwnState& state) const {
  state.generation = generation_;
  state.base = base_;
  state.loss_accepted = is_loss_accepted_;
  state.held = held_;
  state.outdated = outdated_until_;
  state.released_root = released_root_;
  state.loss = loss_;

  for (const Node* n : *nodes_) {
    if (root_of(*n).name != TimelineName() && must_store_root(*n)) state.roots.emplace_back(n->id, root_of(*n));
  }
}

void LocalCopy::describe(View& view) const {
  view.held = held_;
  view.root = root_of(self_->shard_primary()).name;
  view.released_root = released_root_;
  view.loss = loss_;
}

void LocalCopy::start() {
  if (!self_->shard_id.is_null()) return;
  const NodeId& of_primary = primary_or_self(*self_).shard_id;
  nodes_->set_shard_id(*self_, of_primary.is_null() ? step_->rng.node_id() : of_primary);
  has_made_up_shard_id_ = is_slot_owner(*self_);
  files_->must_save_state_file();
}

// Adopts the sender's shard ID in two cases:
// - The sender is this node's primary.
// - This node is a primary that lost its state file and made up a shard ID, and the sender is the first of its replicas
//   to report an ID. This node needs the real ID to recognize data that came from the shard's earlier primaries.
void LocalCopy::on_shard_id(const Node& sender) {
  const bool is_returned = sender.primary == self_ && std::exchange(has_made_up_shard_id_, false);
  if ((&sender != self_->primary && !is_returned) || self_->shard_id == sender.shard_id) return;
  nodes_->set_shard_id(*self_, sender.shard_id);
  files_->save_state_file();
}

void LocalCopy::on_generation(const Node& sender) {
  if (&sender != self_->primary || sender.generation.awaiting_takeover) return;
  note_primary_offset();
  // A sync can end before this replica has heard the primary's data generation. If so, fill in the generation now.
  if (held_.source == sender.id && held_.generation.value == 0) hold({sender.id, sender.generation.generation});
}

void LocalCopy::hold(const HeldData& data) {
  held_ = data;
  files_->save_state_file();
}

// Returns a new data generation, which is never below the Unix time in seconds. So even a node that has lost its state
// file, and with it the last generation, does not reuse a number.
DataGeneration LocalCopy::next_generation() const {
  const auto seconds = static_cast<uint64_t>(std::max<int64_t>(step_->wall.time_since_epoch().count() / 1000, 1));
  return DataGeneration(std::max(generation_.value + 1, seconds));
}

// Begins a new data generation when this node starts as a primary.
void LocalCopy::begin_generation(bool has_lost_data) {
  generation_ = next_generation();
  is_partial_ = false;
  // Suppose that this node lost data earlier, and that loss was accepted. A replica that still has the data from before
  // the loss agrees to a full sync only because of this flag (see decide_full_sync()). So the flag must survive a
  // restart that loses nothing. A new loss clears the flag, because nobody has accepted that loss yet.
  is_loss_accepted_ &= !has_lost_data;
  files_->must_save_state_file();
  has_lost_data ? disown() : hold_own_data();
}

// Records that this primary has lost data: its copy no longer includes the earlier data generations.
void LocalCopy::disown() {
  base_ = generation_;
  hold({});
  files_->must_save_state_file();
}

void LocalCopy::serve_after_loss(DataLoss::Kind kind, bool is_accepted) {
  if (self_->owns_slots()) record_loss(kind);
  end_outdated();
  has_made_up_shard_id_ = false;
  is_loss_accepted_ |= is_accepted;
  hold_own_data();
  files_->must_save_state_file();
}

// Called when this node becomes a replica after it restarted as a primary from files that may lack writes. If the new
// primary loses its data too, the keys from those files could be the shard's last copy. So this node goes on reporting
// the keys to its peers, marked as a partial copy.
void LocalCopy::offer_old_files(const Node& new_primary) {
  if (non_empty_.empty() || leaves_emptied_shard(new_primary)) return;
  hold({.source = self_->id});
  is_partial_ = true;
}

void LocalCopy::note_outdated(ConfigEpoch epoch) {
  outdated_until_ = std::max(epoch, outdated_until_.value_or(epoch));
  files_->save_state_file();
}

// Detects a copy that is older than a slot move into this shard.
//
// A move ends only after the replicas of the receiving primary have stored the moved keys. Suppose that this node
// restarts from its files, and only then hears that its shard has gained slots. The files are then probably from before
// the move, for example because the volume was restored from a snapshot. So this node marks its copy as outdated.
//
// If this node has had a replication link or has served slots since it started, the move may simply be new. This node
// then leaves its copy unmarked.
void LocalCopy::note_gained_slots(ConfigEpoch epoch) {
  const bool has_run_with_shard = linked_until_ || availability_->served_until();
  if (!has_run_with_shard && !held_.source.is_null()) note_outdated(epoch);
}

void LocalCopy::end_outdated() {
  if (std::exchange(outdated_until_, std::nullopt)) files_->save_state_file();
}

// Clears the outdated mark once this replica has caught up: the copy has reached the epoch in the mark, or the
// primary's last reported offset. The offset test is needed because a Redis primary logs no epochs.
void LocalCopy::review_outdated() {
  const Node* primary = self_->primary;
  if (!is_outdated() || primary == nullptr || !is_loaded_) return;
  const bool has_caught_up =
      replication_.link_up && failures_->has_answered(*primary) && replication_.offset >= primary->offset;
  if (has_caught_up || history_.epoch >= *outdated_until_) end_outdated();
}

// Makes this copy the shard's data, and records a loss if the copy may lack writes.
void LocalCopy::on_promotion(Mandate mandate) {
  if (self_->primary != nullptr && self_->primary->owns_slots()) record_loss_by_promotion(mandate);
  inherit_root();
  released_root_ = TimelineName();
  end_outdated();
  generation_ = next_generation();
  base_ = DataGeneration();
  is_loss_accepted_ = is_partial_ = false;
  hold_own_data();
}

// True if `primary` is in another shard than this node, and this node's shard has no slots left.
bool LocalCopy::leaves_emptied_shard(const Node& primary) const {
  const Node& former = self_->shard_primary();
  if (former.owns_slots() || primary.shard_id == self_->shard_id) return false;
  // The two shard IDs differ, but that does not always mean two shards. A Redis 7.0 primary has no shard ID, so each of
  // its replicas makes up its own. A primary that has lost its state file makes up a shard ID too. So this node
  // trusts its shard ID only if `former` has the same one, and it was not made up after such a loss.
  if (former.shard_id == self_->shard_id && !has_made_up_shard_id_ && !primary.shard_id.is_null()) return true;
  // The shard IDs prove nothing, so tell the shards apart by the primaries that they had when this process started.
  const NodeId& ours = self_->primary_at_start;
  return !ours.is_null() && !primary.primary_at_start.is_null() && primary.primary_at_start != ours;
}

// Called before this node becomes a replica of `primary`.
//
// Suppose that `primary` is in a different shard. This node will take that shard's ID, and its record of the old data
// could then pass for a copy of the new shard's data. So this node records that it holds no data.
//
// The exception is a copy that the old shard may still need: the copy has keys, and the old shard still has slots. This
// node then keeps the record.
void LocalCopy::forget_empty_copy(const Node& primary) {
  if (held_.source == primary.id || (!primary.shard_id.is_null() && primary.shard_id == self_->shard_id)) return;
  SlotSet kept = non_empty_;
  kept -= leftovers_->remains();
  if (!kept.empty() && !leaves_emptied_shard(primary)) return;
  hold({});
  is_partial_ = false;
}

void LocalCopy::before_following(const Node& primary) {
  if (moves_->has_moved_shard_to(primary)) {
    // The old shard has moved its keys to `primary`, so the next full sync may discard this node's copy. To say which
    // copy may be discarded, this node stores the copy's *root*, the timeline on which its data began. A copy that is
    // still arriving in a full sync may have no history yet. Its root will be the root of the old shard.
    released_root_ =
        replication_.full_sync && !history_.is_known() ? root_of(self_->shard_primary()).name : history_.root;
  }
  forget_empty_copy(primary);
  if (self_->primary == &primary) return;
  primary_reached_ = ReplOffset();
  forget_witnesses();
  // Treat the link as down, since the runtime's last report was about the link to the old primary.
  if (std::exchange(replication_.link_up, false)) replication_.down_since = now();
}

void LocalCopy::on_demotion() {
  has_made_up_shard_id_ = false;
  forget_root(*self_);
}

void LocalCopy::on_detach() {
  outdated_until_.reset();
  is_partial_ = false;
  hold_own_data();
}

// Called for CLUSTER RESET. Keeps `generation_`, since the node may keep its ID and must then not reuse a generation.
void LocalCopy::reset() {
  base_ = DataGeneration();
  is_loss_accepted_ = false;
  released_root_ = TimelineName();
  loss_ = {};
  on_detach();
}

}  // namespace guccho::cluster
