// Names the reason why this node's shard does not answer, for INFO and for the operator's condition Ready.
#include "node/cluster/health/shard_wait.h"

#include "node/cluster/acceptor/acceptor.h"
#include "node/cluster/copy/local_copy.h"
#include "node/cluster/election/election.h"
#include "node/cluster/in_sync/in_sync_replicas.h"
#include "node/cluster/incarnations/incarnations.h"
#include "node/cluster/recovery/recovery.h"
#include "node/cluster/state/service_state.h"
#include "node/cluster/voters/voters.h"

namespace guccho::cluster {
namespace {

// Ordinary elections, moves and changes of the roster end sooner.
constexpr Millis kLeastShownWait{2000};

}  // namespace

std::string_view ShardWaits::wait_of_primary() {
  if (!voters_->census().meets_every_majority) return "NoMajority";
  if (recovery_->is_awaiting_takeover()) return copy_->is_outdated() ? "FilesOutdated" : "AwaitingReplica";
  if (in_sync_->waits_for_voters()) {
    return voters_->reaches_quorum() ? "RosterUnconfirmed" : "NoMajority";
  }
  const bool gives_slots = std::ranges::count(acceptor_->claims(), self_->id, &bus::Claim::from) != 0;
  return gives_slots ? "MoveUndecided" : "";
}

std::string_view ShardWaits::wait_of_replica() {
  const Node* primary = self_->primary;
  if (primary == nullptr || !primary->owns_slots() || !primary->has(bus::kFlagPfail | bus::kFlagFail)) return {};
  if (!voters_->reaches_quorum()) return "NoMajority";
  if (!primary->failed()) return {};
  return election_->last_obstacle();
}

void ShardWaits::review() {
  std::string_view reason = is_slot_owner(*self_) ? wait_of_primary() : wait_of_replica();
  if (incarnations_->is_duplicate()) reason = "DuplicateNodeId";
  since_ = reason.empty() ? std::nullopt : std::optional(since_.value_or(now()));
  if (since_ && now() - *since_ < std::max(2 * config_.node_timeout, kLeastShownWait)) reason = {};
  if (std::exchange(service_.shard_waits, reason) != reason) step_->changed(Urgency::kRefresh);
}

}  // namespace guccho::cluster
