// A replica is in sync if the primary's in-sync set lists the replica's node ID and current boot ID. The boot ID is a
// random number that changes whenever the replica loses data.
#include "node/cluster/copy/local_copy.h"
#include "node/cluster/failover/manual_failover.h"
#include "node/cluster/in_sync/in_sync_replicas.h"
#include "node/cluster/links/links.h"
#include "node/cluster/voters/voters.h"

namespace guccho::cluster {

bool InSyncReplicas::is_in_sync() const {
  const InSyncSet::Entry self{self_->id, copy_->replication().boot};
  return self_->primary != nullptr &&
         std::ranges::count(acceptor_->in_sync_sets().members_of(self_->primary->id), self) != 0;
}

bool InSyncReplicas::is_left_out() const {
  return self_->primary != nullptr && acceptor_->in_sync_sets().binding(self_->primary->id) != nullptr && !is_in_sync();
}

bus::Standing InSyncReplicas::own_standing() const {
  if (!is_in_sync() && !is_left_out()) return {};
  return {.boot = copy_->replication().boot, .accepts_loss = manual_failover_->accepts_loss()};
}

InSyncSet::Entry InSyncReplicas::entry_of_primary() const {
  const bus::GenerationInfo& told = self_->primary->generation;
  const bool has_its_data = told.keeps_roster && !told.awaiting_takeover && told.boot != 0;
  return {self_->primary->id, has_its_data ? told.boot : InSyncSets::kNoBoot};
}

// If this replica's primary is flagged as failed, asks the voters for the primary's last in-sync set, which may have
// reached only some nodes. The query and each answer carry all sets that their sender knows. So this replica can learn
// the set from a voter, and a voter can learn it from this replica.
void InSyncReplicas::ask_for_missed_set() {
  const Node* primary = self_->primary;
  if (primary == nullptr || !primary->failed() || is_in_sync()) return;
  if (!is_required() && acceptor_->in_sync_sets().of(primary->id) == nullptr) return;
  for (const Node* n : *nodes_) {
    if (voters_->is_voter(*n)) links_->send_claim(*n, bus::ClaimBody::Step::kQuery);
  }
}

std::optional<std::vector<NodeId>> InSyncReplicas::shown_replicas() const {
  if (self_->is_primary()) return primary_.phase == Phase::kOpen ? std::optional(primary_.confirmed) : std::nullopt;
  if (self_->primary == nullptr || acceptor_->in_sync_sets().binding(self_->primary->id) == nullptr)
    return std::nullopt;
  std::vector<NodeId> replicas;
  for (const InSyncSet::Entry& member : acceptor_->in_sync_sets().members_of(self_->primary->id)) {
    if (member.node != self_->id || is_in_sync()) replicas.push_back(member.node);
  }
  return replicas;
}

}  // namespace guccho::cluster
