// Handles the orders that begin a failover: CLUSTER FAILOVER, a primary's request, and the operator's orders, which
// come with proof that the primary has terminated.
#include <fmt/core.h>

#include "node/cluster/copy/local_copy.h"
#include "node/cluster/election/election.h"
#include "node/cluster/failover/manual_failover.h"
#include "node/cluster/files/state_files.h"
#include "node/cluster/in_sync/in_sync_replicas.h"
#include "node/cluster/links/links.h"
#include "node/cluster/ownership/slot_ownership.h"
#include "node/cluster/recovery/recovery.h"
#include "node/cluster/roles/roles.h"
#include "node/cluster/voters/voters.h"

namespace guccho::cluster {

OrRefusal<void> ManualFailover::check_order(const request::Failover& r) const {
  using enum Refusal::Kind;
  const bool is_planned = r.mode == request::Failover::Mode::kDefault;
  if (self_->is_primary()) return refuse(kWrongRole, "ERR You should send CLUSTER FAILOVER to a replica");
  if (self_->primary == nullptr) return refuse(kPrimaryUnreachable, "ERR I'm a replica but my master is unknown to me");
  if (is_planned && (self_->primary->failed() || !links_->is_open(*self_->primary))) {
    return refuse(kPrimaryUnreachable, "ERR Master is down or failed, please use CLUSTER FAILOVER FORCE");
  }
  if (!copy_->is_loaded()) return refuse(kLoading, "LOADING Redis is loading the dataset in memory");
  if (is_planned || r.accepts_loss || !in_sync_->is_left_out()) return {};
  return refuse(kMayLoseWrites,
                "ERR NoMember: this replica is not in sync, and may lack acknowledged writes. Add ACCEPT-LOSS to "
                "force the failover all the same");
}

Answer ManualFailover::handle(const request::Failover& r) {
  using Mode = request::Failover::Mode;
  if (r.accepts_loss && recovery_->is_awaiting_takeover()) return recovery_->handle(request::AcceptLoss());
  if (self_->is_primary() && r.mode == Mode::kTakeover && voters_->found_list_again()) return "OK";
  if (const auto allowed = check_order(r); !allowed) return std::unexpected(allowed.error());
  election_->cancel();
  begin(AwaitingPause{});
  accepts_loss_ = r.accepts_loss && in_sync_->is_left_out();
  switch (r.mode) {
    case Mode::kTakeover:
      step_->log(LogLevel::kWarning, "Manual failover (takeover): taking the slots without a vote.");
      slots_->bump_epoch();
      roles_->take_over("Manual failover (takeover): this node is the primary now.", Mandate::kOrder);
      break;
    case Mode::kForce:
      step_->log(LogLevel::kWarning, "Forced failover: not waiting for the primary.");
      state_ = Standing{};
      break;
    case Mode::kDefault:
      step_->log(LogLevel::kWarning, "Manual failover: asking the primary to pause its writes.");
      ask_for_pause();
      break;
  }
  return "OK";
}

void ManualFailover::on_primary_shutdown() {
  if (config_.replica_no_failover || !files_->can_save()) return;
  step_->notice("The primary has shut down and chose this replica to take over.");
  (void)handle(request::Failover{.mode = request::Failover::Mode::kForce});
}

// With two voters, a primary drops its replica alone. So only the primary knows whether this replica is still in sync,
// and tells that by its vote. It can vote long before it has loaded its data.
void ManualFailover::on_primary_restart() {
  const bool is_of_pair = voters_->is_small_list() && self_->primary->owns_slots();
  if (!is_of_pair || !in_sync_->is_in_sync() || config_.replica_no_failover || copy_->fitness().stopping) return;
  if (!files_->can_save() || !copy_->is_loaded() || copy_->replication().diverged || copy_->is_outdated()) return;
  step_->notice("The primary has restarted. This in-sync replica asks for its vote.");
  election_->cancel();
  begin(Standing{});
}

void ManualFailover::on_takeover_request(bool accepts_loss) {
  if (is_running() && accepts_loss_ == accepts_loss) {
    // The primary has repeated its request. Extend the deadline, so that the election has time even on slow disks. A
    // later win loses no writes, because a primary that has lost its data accepts none while it waits.
    if (is_standing()) until_ = now() + std::max(config_.manual_failover_timeout, election_->deadline());
    return;
  }
  step_->notice(fmt::format("Primary {} lost its data and asks us to take over.", self_->primary->id.view()));
  election_->cancel();
  enter(Standing{});
  accepts_loss_ = accepts_loss;
}

// Refuses unless this node is still a replica of `primary`. Another replica may have been elected since the operator
// checked.
OrRefusal<void> ManualFailover::check_replica_of(const NodeId& primary) const {
  if (self_->is_replica() && self_->primary != nullptr && self_->primary->id == primary) return {};
  return refuse(Refusal::Kind::kWrongRole, fmt::format("ERR This node is not a replica of {}", primary.view()));
}

Answer ManualFailover::handle(const request::ElectOnProof& r) {
  if (const auto allowed = check_replica_of(r.node); !allowed) return std::unexpected(allowed.error());
  if (election_->may_stand()) return "OK";
  return handle(request::Failover{.mode = request::Failover::Mode::kForce, .accepts_loss = true});
}

// Takes over without a vote, on the operator's proof that the primary has terminated. Refuses if this node's own view
// contradicts the proof.
Answer ManualFailover::handle(const request::TakeoverOnProof& r) {
  using enum Refusal::Kind;
  if (const auto allowed = check_replica_of(r.node); !allowed) return std::unexpected(allowed.error());
  const bool is_by_vote = !voters_->no_automatic_failover();
  if (is_by_vote && !voters_->majority_has_ended(r.ended_voters))
    return refuse(kVoteNeeded, "ERR A vote decides here: the cluster has three or more voters");
  if (links_->is_open(*self_->primary))
    return refuse(kPeerAlive, "ERR The primary's bus link is up: it does not look dead from here");
  if (!copy_->is_loaded()) return refuse(kLoading, "LOADING Redis is loading the dataset in memory");
  const bool has_its_data =
      copy_->held().source == r.node && copy_->origin_of(copy_->history(), *self_->primary) != Origin::kForeign;
  if (!has_its_data && !r.data_gone) return refuse(kNoCopy, "ERR This replica never held its primary's data");
  if (copy_->is_outdated() && !r.data_gone)
    return refuse(kNoCopy, "ERR This replica lacks the keys of slots that have moved to its shard");
  step_->log(LogLevel::kWarning,
             fmt::format("Taking over from {}: a supervisor has proof of its death.", r.node.view()));
  slots_->bump_epoch();
  roles_->take_over("Takeover on proof of death: this node is the primary now.", Mandate::kOrder);
  if (is_by_vote && voters_->votes_by_list()) voters_->drop_voters(r.ended_voters);
  return "OK";
}

}  // namespace guccho::cluster
