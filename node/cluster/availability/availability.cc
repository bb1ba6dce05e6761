// A node serves if it has its data, all slots have a working owner, and it is not cut off from the voters. A node is
// cut off if the voters that it cannot reach could form a majority.
#include "node/cluster/availability/availability.h"

#include <fmt/core.h>

#include "node/cluster/acceptor/acceptor.h"
#include "node/cluster/copy/local_copy.h"
#include "node/cluster/election/election.h"
#include "node/cluster/failures/failure_detector.h"
#include "node/cluster/files/state_files.h"
#include "node/cluster/in_sync/in_sync_replicas.h"
#include "node/cluster/incarnations/incarnations.h"
#include "node/cluster/leases/leases.h"
#include "node/cluster/ownership/slot_ownership.h"
#include "node/cluster/recovery/recovery.h"
#include "node/cluster/voters/voters.h"

namespace guccho::cluster {
namespace {

constexpr Millis kWaitAfterStart{2000};  // as in Redis
// INFO hides shorter waits, since they are normal during an election, a slot move or a change of the in-sync set.
constexpr Millis kMinShownWait{2000};

}  // namespace

DownReason Availability::judge() {
  const Census& census = voters_->census();
  // Record the last time at which this node was cut off: the voters might have replaced this node without its
  // knowledge. Skip a new cluster without voters, since nobody there can replace a node.
  if (!census.meets_every_majority && census.has_voters) minority_at_ = now();
  if (!copy_->is_loaded()) return DownReason::kLoading;
  if (incarnations_->is_duplicate()) return DownReason::kDuplicate;
  if (recovery_->is_awaiting_takeover()) return DownReason::kAwaitingTakeover;
  if (recovery_->is_asking_replicas()) return DownReason::kAskingReplicas;
  if (config_.require_full_coverage && (slots_->assigned() < kSlotCount || census.slots_fail > 0))
    return DownReason::kUncovered;
  if (!census.meets_every_majority || leases_->has_lapsed()) return DownReason::kMinority;
  return self_->is_primary() && !is_serving() && wait_for_news() ? DownReason::kRejoining : DownReason::kNone;
}

// Returns true while a restarted or reconnected primary must still wait to hear whether it has been replaced.
bool Availability::wait_for_news() {
  if (nodes_->size() == 1) started_as_primary_ = false;
  const auto waits_until = [this](Instant until) {
    step_->wake_at(until);
    return now() < until;
  };
  return (started_as_primary_ && waits_until(*step_->started + kWaitAfterStart)) ||
         (minority_at_ && waits_until(*minority_at_ + time_for_news()));
}

void Availability::update() {
  if (step_->changes.urgency() == Urgency::kNow || voters_->census().counted_at <= now() - nodes_->pace())
    voters_->update_census();
  const bool was_serving = is_serving();
  if (const DownReason reason = judge(); std::exchange(down_reason_, reason) != reason) step_->changed(Urgency::kNow);
  if (is_serving() && is_slot_owner(*self_) && !is_confirming_presence() && !failures_->has_just_resumed())
    served_until_ = now();
  if (is_serving() != was_serving)
    step_->notice(fmt::format("Cluster state changed: {}", is_serving() ? "ok" : "fail"));
}

std::optional<std::string_view> Availability::wait_of_primary() const {
  if (!voters_->census().meets_every_majority) return "NoMajority";
  if (recovery_->is_awaiting_takeover()) return copy_->is_outdated() ? "FilesOutdated" : "AwaitingReplica";
  if (in_sync_->waits_for_voters()) {
    if (!files_->can_save()) return "StateNotSaved";
    return in_sync_->waits_for_sync() ? "AofNotWritten" : "RosterUnconfirmed";
  }
  if (leases_->has_lapsed()) return "NoLease";
  if (std::ranges::count(acceptor_->claims(), self_->id, &bus::Claim::from) != 0) return "MoveUndecided";
  return std::nullopt;
}

std::optional<std::string_view> Availability::wait_of_replica() const {
  const Node* primary = self_->primary;
  if (primary == nullptr || !primary->owns_slots() || !primary->has(kUnreachable)) return std::nullopt;
  if (!voters_->reaches_quorum()) return "NoMajority";
  return primary->failed() ? std::optional(election_->last_obstacle()) : std::nullopt;
}

void Availability::review_shard_wait() {
  std::optional<std::string_view> reason = is_slot_owner(*self_) ? wait_of_primary() : wait_of_replica();
  if (incarnations_->is_duplicate()) reason = "DuplicateNodeId";
  waits_since_ = reason ? std::optional(waits_since_.value_or(now())) : std::nullopt;
  if (waits_since_ > now() - std::max(2 * config_.node_timeout, kMinShownWait)) reason.reset();
  if (std::exchange(shown_wait_, reason) != reason) step_->changed(Urgency::kRefresh);
}

}  // namespace guccho::cluster
