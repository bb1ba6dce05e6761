// The root of a shard says which data the shard should hold. See docs/internals/timelines.md.
//
// A serving primary announces its root. The shard's nodes and the voters store it. Each heartbeat also tells the
// receiver the root of its own shard, so a node that has lost its files learns the root from any peer.
#include "node/cluster/roles/roots.h"

#include "node/cluster/files/state_files.h"
#include "node/cluster/links/links.h"
#include "node/cluster/persisted.h"
#include "node/cluster/queries/copy.h"
#include "node/cluster/queries/move_checks.h"
#include "node/cluster/state/local_data.h"
#include "node/cluster/state/move_state.h"
#include "node/cluster/voters/voters.h"

namespace guccho::cluster {

bool Roots::must_store_root(const Node& primary) {
  return &primary == &self_->shard_primary() || (primary.owns_slots() && voters_->is_voter(*self_));
}

void Roots::set_root(const Node& primary, const bus::ShardRoot& root) {
  if (primary.root == root) return;
  primary.root = root;
  if (&primary == &self_->shard_primary()) {
    files_->save_state_file();
    step_->changed(Urgency::kNow);
  } else if (must_store_root(primary)) {
    files_->prune_state_file_later();
  }
}

void Roots::rename_root(const Node& primary, TimelineName name) {
  if (name != primary.root.name) set_root(primary, {name, primary.root.version + 1});
}

// A serving primary keeps its root, and outbids a peer that remembers an older one.
void Roots::learn_root_of_own_shard(const Node& sender, const bus::ShardRoot& told) {
  const Node& primary = self_->shard_primary();
  const bool wins_tie = &sender == &primary || copies_.has_settled_data();
  if (told.version < primary.root.version || (told.version == primary.root.version && !wins_tie)) return;
  if (!copies_.has_settled_data() || told.name == primary.root.name) return set_root(primary, told);
  set_root(primary, {primary.root.name, told.version + 1});
}

// An administrator may give slots to the target of a running move. A primary that runs sets their keys aside, so its
// replica needs a claim only if the primary has stopped.
bool Roots::has_moved_its_slots_to(const Node& former, const Node& target) const {
  if (former.owns_slots()) return false;
  SlotSet kept = data_.non_empty;
  if (&former != self_) {
    const auto goes_to_target = [&](const auto& move) { return move.second == target.id; };
    if (std::ranges::any_of(moves_.of_primary.migrating, goes_to_target)) return true;
    return has_announced_move(former, target) &&
           (links_->is_reachable(former) || (kept -= moves_.of_primary.useless).empty());
  }
  if (!data_.loaded) return move_checks_.target_of_move() == target.id;
  if (moves_.leaving.peer == target.id && !move_checks_.can_confirm(*self_, target)) kept -= moves_.leaving.slots;
  return (kept -= own_.leftovers).empty();
}

void Roots::on_history_info(const Node& sender, const bus::HistoryInfo& info) {
  if (info.root.name != TimelineName() && sender.is_primary()) set_root(sender, info.root);
  if (info.receivers_root.name != TimelineName() && info.receivers_primary == short_name(self_->shard_primary().id)) {
    learn_root_of_own_shard(sender, info.receivers_root);
  }
}

// Data of an unknown root gets the shard's last root, so that a way through an older release changes nothing.
void Roots::review() {
  if (!copies_.has_settled_data() || !data_.history.is_known()) return;
  if (data_.history.root != TimelineName()) return rename_root(*self_, data_.history.root);
  if (self_->root.name == TimelineName()) rename_root(*self_, data_.history.timelines.back().name);
}

void Roots::note_root_of_sync(const Node& primary) {
  if (data_.history.root != TimelineName()) rename_root(primary, data_.history.root);
  if (std::exchange(own_.released_root, TimelineName()) == TimelineName()) return;
  files_->save_state_file();
  step_->changed(Urgency::kTick);
}

void Roots::release_redundant_copy() {
  const Node* primary = self_->primary;
  if (primary == nullptr || !primary->is_primary() || !links_->is_reachable(*primary)) return;
  if (primary->told.root.name == data_.history.root) own_.released_root = data_.history.root;
}

// A replica has no history while it loads a full sync, and will hold its primary's root.
void Roots::release_moved_copy(const Node& target) {
  const Node& former = self_->shard_primary();
  if (!has_moved_its_slots_to(former, target)) return;
  own_.released_root = data_.replication.full_sync && !data_.history.is_known() ? former.root.name : data_.history.root;
}

std::vector<std::pair<NodeId, bus::ShardRoot>> Roots::roots_to_store() {
  std::vector<std::pair<NodeId, bus::ShardRoot>> roots;
  for (const Node* n : *nodes_) {
    if (n->root.name != TimelineName() && must_store_root(*n)) roots.emplace_back(n->id, n->root);
  }
  return roots;
}

}  // namespace guccho::cluster
