// Decides whether a replica may stand for election.
#include "node/cluster/availability/availability.h"
#include "node/cluster/copy/local_copy.h"
#include "node/cluster/election/election.h"
#include "node/cluster/failover/manual_failover.h"
#include "node/cluster/failures/failure_detector.h"
#include "node/cluster/files/state_files.h"
#include "node/cluster/in_sync/in_sync_replicas.h"
#include "node/cluster/incarnations/incarnations.h"
#include "node/cluster/ownership/slot_ownership.h"
#include "node/cluster/voters/voters.h"

namespace guccho::cluster {
namespace {

// This is repl-ping-replica-period, which Redis adds to the allowed age of a copy.
constexpr Millis kReplicationPing{10'000};

}  // namespace

// Returns the obstacle's text for the log. INFO and the operator show only the name before the colon.
std::string_view Election::describe(Obstacle obstacle) {
  constexpr std::string_view kTexts[] = {
      "NotElected: the primary has not failed",
      "VotesForgotten: what we did as a voter is not known",
      "SmallVoterList: a list of fewer than three voters is being agreed on",
      "StateNotSaved: the epoch of an election could not be written to disk",
      "ClaimOpen: a move of the primary's slots is being decided",
      ("NoMember: this replica may lack acknowledged writes. The primary or a member must come back; or an "
       "administrator sends CLUSTER FAILOVER FORCE ACCEPT-LOSS"),
      "FailoverOff: cluster-replica-no-failover is set",
      "NoAutomaticFailover: fewer than three voters: only a proof of death (CLUSTER FAILOVER TAKEOVER) may raise us",
      "ReplicaDiverged: a write of the primary could not be applied here. CLUSTER FAILOVER FORCE accepts its loss",
      ("CopyOutdated: this replica lacks the keys of slots that have moved to its shard. A node with these keys must "
       "come back; or an administrator sends CLUSTER FAILOVER FORCE ACCEPT-LOSS"),
      ("NoData: we hold none of the primary's data: restarted or attached while it was down. It, or a replica that "
       "holds it, must come back; or an administrator accepts the loss with CLUSTER FAILOVER FORCE"),
      ("DataAgeUnknown: restarted with data from disk while the primary was down: what it acknowledged meanwhile is "
       "not "
       "known. cluster-replica-validity-factor 0 or CLUSTER FAILOVER FORCE accepts that"),
      "CopyTooOld: disconnected from the primary for longer than cluster-replica-validity-factor allows",
      "PrimaryIsBack: the primary answers again, and may hold more than we do",
      "OlderData: we never synced with the failed primary, and a sibling did",
      "VoterInDoubt: a replica of a voter may have been elected. Start that replica again, or forget it",
  };
  static_assert(std::size(kTexts) == std::to_underlying(Obstacle::kVoterInDoubt) + 1);
  return kTexts[std::to_underlying(obstacle)];
}

std::string_view Election::last_obstacle() const {
  const std::string_view text = describe(logged_obstacle_.value_or(Obstacle::kNotNeeded));
  return text.substr(0, text.find(':'));
}

bool Election::may_stand() const {
  return copy_->is_loaded() && !obstacle();
}

std::optional<Election::Obstacle> Election::obstacle() const {
  const Node& primary = *self_->primary;
  const bool is_forced = manual_failover_->forces_election();
  // These obstacles also stop a forced election.
  if (incarnations_->is_duplicate()) return Obstacle::kNotNeeded;
  if (voters_->is_unsure()) return Obstacle::kVotesForgotten;
  if (voters_->accepted_small_list()) return Obstacle::kSmallVoterList;
  if (!files_->can_save()) return Obstacle::kStateNotSaved;
  if (now() < withdrawn_until_ || acceptor_->claim_about(primary.id) != nullptr) return Obstacle::kClaimOpen;
  if (in_sync_->is_left_out() && !manual_failover_->accepts_loss() && (is_forced || primary.failed()))
    return Obstacle::kNotInSync;
  if (is_forced) return std::nullopt;

  // An automatic election needs a failed primary that still claims some slot.
  if (!primary.failed() || !primary.owns_slots() || slots_->claimed_by(primary)->empty()) return Obstacle::kNotNeeded;
  if (config_.replica_no_failover) return Obstacle::kFailoverOff;
  if (voters_->no_automatic_failover()) return Obstacle::kTooFewVoters;
  if (copy_->replication().diverged) return Obstacle::kDiverged;
  if (copy_->is_outdated()) return Obstacle::kCopyOutdated;
  // An in-sync replica has every acknowledged write, so neither the age of its copy nor its siblings matter.
  const bool is_in_sync = in_sync_->is_in_sync();
  if (const std::optional<Obstacle> of_copy = is_in_sync ? std::nullopt : obstacle_of_copy()) return of_copy;
  if (copy_->primary_is_back_with_more()) return Obstacle::kPrimaryIsBack;
  if (!is_in_sync && sibling_holds_more()) return Obstacle::kSiblingHasMore;
  return std::nullopt;
}

// Returns an obstacle if this replica's data is missing, too old, or of unknown age. The age is unknown after a restart
// from files. With cluster-replica-validity-factor 0, the age is not checked.
std::optional<Election::Obstacle> Election::obstacle_of_copy() const {
  if (copy_->holds_nothing_of(*self_->primary)) return Obstacle::kNoData;
  if (config_.replica_validity_factor == 0) return std::nullopt;
  if (!last_in_sync()) return Obstacle::kDataAgeUnknown;
  if (failures_->has_served_within(*self_->primary, *self_, needed_silence())) return Obstacle::kCopyTooOld;
  return std::nullopt;
}

bool Election::is_former_primary() const {
  return !copy_->replication().link_up && copy_->held().source == self_->id && availability_->served_until();
}

// Returns the last time at which this node had the shard's newest data, or nullopt if it has not since it started.
std::optional<Instant> Election::last_in_sync() const {
  const ReplicationStatus& status = copy_->replication();
  if (status.link_up) return status.last_interaction;
  if (is_former_primary()) return availability_->served_until();
  // If this replica has never had a link to its present primary, use the end of its last link to an earlier primary.
  return status.down_since ? status.down_since : copy_->linked_until();
}

// Returns for how long the primary must have been silent for this replica's copy to be recent enough.
//
// A copy ages only while the primary serves. Suppose that this replica lost its link 100 s ago, and the allowed age is
// 70 s. The copy is then recent enough if the primary stopped serving at least 30 s ago, so the result is 30 s. The
// vote request carries the result, and each voter checks it against the time at which it last heard the primary serve.
std::chrono::seconds Election::needed_silence() const {
  const std::optional<Instant> since = last_in_sync();
  if (config_.replica_validity_factor == 0 || !since) return {};
  // A replica that has never synced with its present primary lacks all writes of that primary, so its limit is lower.
  const bool has_synced = copy_->replication().link_up || copy_->held().source == self_->primary->id;
  const Millis allowed_age = has_synced
                                 ? kReplicationPing + config_.node_timeout * (config_.replica_validity_factor + 1)
                                 : std::max(2 * config_.node_timeout, Millis(2000));
  return std::chrono::ceil<std::chrono::seconds>(std::max(now() - *since - allowed_age, Micros(0)));
}

std::vector<const Node*> Election::electable_siblings() const {
  std::vector<const Node*> siblings = self_->primary->replicas;
  std::erase_if(siblings, [&](const Node* r) {
    return r == self_ || r->has(bus::kFlagNoFailover) ||
           copy_->origin_of(r->told.copy, *r->primary) == Origin::kForeign ||
           !acceptor_->may_be_elected(*r, {.boot = r->generation.boot});
  });
  return siblings;
}

// True if `sibling` should ask for votes before this replica. The better copy goes first. With equal copies the smaller
// ID goes first, but only if the sibling is reachable and runs Guccho, since Redis has no such rule.
bool Election::goes_first(const Node& sibling) const {
  if (const std::partial_ordering order = copy_->rank_copies(sibling, *self_); order != 0) return order > 0;
  return sibling.is_guccho() && sibling.id < self_->id && !sibling.has(kUnreachable);
}

uint32_t Election::own_rank() const {
  return static_cast<uint32_t>(
      std::ranges::count_if(electable_siblings(), [&](const Node* r) { return goes_first(*r); }));
}

// True if this replica's data comes from an earlier primary, and a reachable sibling has data of the present one.
bool Election::sibling_holds_more() const {
  const NodeId& primary = self_->primary->id;
  return copy_->held().source != primary && std::ranges::any_of(electable_siblings(), [&](const Node* r) {
           const bus::GenerationInfo& told = r->generation;
           const bool has_synced = told.held_source == primary && (!told.held_partial || told.receiving);
           return (has_synced || copy_->is_ahead(*r, primary, *self_)) && !r->has(kUnreachable);
         });
}

}  // namespace guccho::cluster
