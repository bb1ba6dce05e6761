// Each order is refused if this node's own view contradicts the proof.
#include "node/cluster/dispatch/proof_requests.h"

#include <fmt/core.h>

#include "node/cluster/copy/local_copy.h"
#include "node/cluster/decisions/election.h"
#include "node/cluster/decisions/failovers.h"
#include "node/cluster/links/links.h"
#include "node/cluster/roles/role_changes.h"
#include "node/cluster/voters/voters.h"

namespace guccho::cluster {
namespace {

using Kind = Refusal::Kind;

}  // namespace

bool ProofRequests::is_replica_of(const NodeId& primary) const {
  return self_->is_replica() && self_->primary != nullptr && self_->primary->id == primary;
}

Answer ProofRequests::handle(const request::ElectOnProof& r) {
  if (!is_replica_of(r.node))
    return refuse(Kind::kWrongRole, fmt::format("ERR This node is not a replica of {}", r.node.view()));
  if (elections_.stands_for_election()) return "OK";
  return failovers_.request_failover({.mode = request::Failover::Mode::kForce, .accepts_loss = true});
}

Answer ProofRequests::handle(const request::TakeoverOnProof& r) {
  if (!is_replica_of(r.node))
    return refuse(Kind::kWrongRole, fmt::format("ERR This node is not a replica of {}", r.node.view()));
  const bool by_vote = !voters_->no_automatic_failover();
  if (by_vote && !voters_->majority_has_ended(r.ended_voters)) {
    return refuse(Kind::kVoteNeeded, "ERR A vote decides here: the cluster has three or more voters");
  }
  if (links_->is_open(*self_->primary))
    return refuse(Kind::kPeerAlive, "ERR The primary's bus link is up: it does not look dead from here");
  if (!copy_->is_loaded()) return refuse(Kind::kLoading, "LOADING Redis is loading the dataset in memory");
  if ((copy_->held().source != r.node || copy_->origin_of(copy_->history(), *self_->primary) == Origin::kForeign) &&
      !r.data_gone)
    return refuse(Kind::kNoCopy, "ERR This replica never held its primary's data");
  if (copy_->is_outdated() && !r.data_gone)
    return refuse(Kind::kNoCopy, "ERR This replica lacks the keys of slots that have moved to its shard");
  step_->log(LogLevel::kWarning,
             fmt::format("Taking over from {}: a supervisor has proof of its death.", r.node.view()));
  roles_.bump_epoch_without_consensus();
  roles_.take_over("Takeover on proof of death: this node is the primary now.");
  if (by_vote && voters_->votes_by_list()) voters_->drop_voters(r.ended_voters);
  return "OK";
}

}  // namespace guccho::cluster
