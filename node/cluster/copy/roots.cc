// Tracks each shard's root: the timeline on which the shard's data began. A serving primary announces its root, and its
// replicas and the voters store it. Each heartbeat also carries the root of the receiver's shard, so a node that has
// lost its files learns that root from any peer.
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

// Adopts the root that a peer reports for our shard, if that root has a higher version, or the same version and comes
// from our primary. A serving primary instead keeps its own root, and gives it a version above the peer's.
void LocalCopy::learn_root_of_own_shard(const Node& sender, const bus::ShardRoot& told) {
  const Node& primary = self_->shard_primary();
  const bus::ShardRoot known = root_of(primary);
  const bool serves = recovery_->has_settled_data();
  if (told.version < known.version || (told.version == known.version && &sender != &primary && !serves)) return;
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

// Makes the root of a serving primary's data the shard's root. If the data has no root, the shard keeps its last one,
// so running an older release for a while does not change the root.
void LocalCopy::review_root() {
  if (!recovery_->has_settled_data() || !history_.is_known()) return;
  if (history_.root != TimelineName()) return rename_root(*self_, history_.root);
  if (root_of(*self_).name == TimelineName()) rename_root(*self_, history_.timelines.back().name);
}

}  // namespace guccho::cluster
