// A voter that has lost its state file has also lost the in-sync sets that it had stored. It may have been the only
// voter of some majority that knew of a dropped replica. So it does not vote for a shard until it has learnt that
// shard's set again. Each message of the type kClaim carries all sets that its sender knows.
#include <algorithm>

#include "node/cluster/files/state_files.h"
#include "node/cluster/in_sync/in_sync_replicas.h"
#include "node/cluster/links/links.h"
#include "node/cluster/voters/voters.h"

namespace guccho::cluster {

bool InSyncReplicas::owes_sets(const Node& node) const {
  return node.is_peer() && !has_told_sets_[node].is_set && !node.is_other_server() &&
         (voters_->is_voter(node) || is_slot_owner(node));
}

// A set was stored by voters that meet every majority. If this node and the silent voters are too few for that, then
// some voter that has answered had the set too.
bool InSyncReplicas::knows_set_of(const Node& primary) const {
  if (!has_lost_sets_ || &primary == self_ || has_told_sets_[primary].is_set || !is_required()) return true;
  Tally unheard = voters_->tally();
  for (const Node* n : *nodes_) {
    if (!has_told_sets_[*n].is_set) unheard.add(*n);
  }
  return !unheard.prevents_majority();
}

void InSyncReplicas::ask_for_lost_sets() {
  if (!has_lost_sets_ || voters_->is_unsure() || !files_->can_save()) return;
  has_lost_sets_ = false;
  for (const Node* n : *nodes_) {
    if (!owes_sets(*n)) continue;
    has_lost_sets_ = true;
    links_->send_claim(*n, bus::ClaimBody::Step::kQuery);
  }
  if (!has_lost_sets_) files_->save_state_file();
}

}  // namespace guccho::cluster
