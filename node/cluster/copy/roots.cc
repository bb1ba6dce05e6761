// Tracks each shard's root: the timeline on which the shard's data began. A serving primary announces the root, and the
// primary's replicas and the voters store it. Each heartbeat also carries the root of the receiver's shard, so a node
// that has lost its files learns its own shard's root from any peer.
#include "node/cluster/copy/local_copy.h"
#include "node/cluster/files/state_files.h"
#include "node/cluster/links/links.h"
#include "node/cluster/recovery/recovery.h"
#include "node/cluster/voters/voters.h"

namespace guccho::cluster {

bool LocalCopy::must_store_root(const Node& primary) const {
  return &primary == &self_->shard_primary() || (primary.owns_slots() && voters_->is_voter(*self_));
}

void LocalCopy::set_root(const Node& primary, const bus::ShardRoot& root) {
  if (std::exchange(roots_[primary], root) == root) return;
  if (&primary == &self_->shard_primary()) {
    files_->save_state_file();
    step_->changed(Urgency::kNow);
  } else if (must_store_root(primary)) {
    files_->prune_state_file_later();
  }
}

void LocalCopy::rename_root(const Node& primary, TimelineName name) {
  if (name != root_of(primary).name) set_root(primary, {name, root_of(primary).version + 1});
}

// Handles a peer's report (`told`) of the root of this node's shard.
void LocalCopy::learn_root_of_own_shard(const Node& sender, const bus::ShardRoot& told) {
  const Node& primary = self_->shard_primary();
  const bus::ShardRoot known = root_of(primary);
  const bool serves = recovery_->has_settled_data();
  // Ignore a report with a lower version than the known root. With equal versions, a replica believes only its primary,
  // and a primary considers the report only if it serves its data.
  if (told.version < known.version || (told.version == known.version && &sender != &primary && !serves)) return;
  // If this node is a serving primary, its own data decides what the root is. So it keeps its root against a different
  // reported root, and takes a higher version to make the peers adopt its root. In every other case, accept the report.
  set_root(primary, serves && told.name != known.name ? bus::ShardRoot{known.name, told.version + 1} : told);
}

void LocalCopy::on_history(const Node& sender, const bus::HistoryInfo& info) {
  if (info.root.name != TimelineName() && sender.is_primary()) set_root(sender, info.root);
  if (info.receivers_root.name != TimelineName() && info.receivers_primary == short_name(self_->shard_primary().id)) {
    learn_root_of_own_shard(sender, info.receivers_root);
  }
}

void LocalCopy::inherit_root() {
  if (self_->primary != nullptr) roots_[*self_] = root_of(*self_->primary);
}

void LocalCopy::release_redundant_copy() {
  const Node* primary = self_->primary;
  if (primary == nullptr || !primary->is_primary() || !links_->is_reachable(*primary)) return;
  if (primary->told.root.name == history_.root) released_root_ = history_.root;
}

// If this node is a serving primary, makes the timeline on which its data began the shard's root.
void LocalCopy::review_root() {
  if (!recovery_->has_settled_data() || !history_.is_known()) return;
  if (history_.root != TimelineName()) return rename_root(*self_, history_.root);
  // The data does not say where it began, as happens when another server wrote it. If this node already knows the
  // shard's root, keep that root. If not, use the newest timeline.
  if (root_of(*self_).name == TimelineName()) rename_root(*self_, history_.timelines.back().name);
}

}  // namespace guccho::cluster
