// Checks whether a proposal conflicts with this voter's promises, or with the slot owners that it knows.
#include <fmt/core.h>

#include "node/cluster/acceptor/acceptor.h"
#include "node/cluster/election/election.h"
#include "node/cluster/ownership/slot_ownership.h"

namespace guccho::cluster {
namespace {

std::optional<std::string> text_if(bool holds, const char* text) {
  return holds ? std::optional<std::string>(text) : std::nullopt;
}

bool is_named_in(const InSyncSet& set, const NodeId& node) {
  return std::ranges::count(set.members, node, &InSyncSet::Entry::node) != 0;
}

}  // namespace

// Returns a text for the log if the obstacle applies to the proposal. The texts about votes match those of Redis.
std::optional<std::string> Acceptor::find(Obstacle obstacle, const Proposal& proposal) const {
  switch (obstacle) {
    case Obstacle::kSpentEpoch:
      return find_spent_epoch(proposal);
    case Obstacle::kNewerOwner:
      return find_newer_owner(proposal);
    case Obstacle::kOpenVote:
      return text_if(find_open_vote(proposal, false).has_value(), "a replica may have been elected");
    case Obstacle::kOpenReelection:
      return text_if(find_open_vote(proposal, true).has_value(), "a primary may have been elected again");
    case Obstacle::kOpenClaim:
      return text_if(claim_about(proposal.proposer->primary->id) != nullptr,
                     "a move of its master's slots is being decided");
    case Obstacle::kRefusedClaim:
      return text_if(has_refused(*proposal.claim), "the claim was refused");
    case Obstacle::kLeftOut:
      return text_if(!may_be_elected(*proposal.proposer, proposal.standing), "it is no member of its shard");
  }
  return std::nullopt;
}

std::optional<std::string> Acceptor::find_spent_epoch(const Proposal& proposal) const {
  if (proposal.decision == Decision::kReelection && has_voted_for(proposal.proposer->id, proposal.epoch))
    return std::nullopt;
  if (proposal.epoch != current_epoch()) {
    return fmt::format("reqEpoch ({}) < curEpoch({})", proposal.epoch.value, current_epoch().value);
  }
  if (proposal.epoch <= last_vote()) return fmt::format("already voted for epoch {}", last_vote().value);
  return std::nullopt;
}

std::optional<std::string> Acceptor::find_newer_owner(const Proposal& proposal) const {
  if (proposal.claim != nullptr) {
    const bus::Claim& claim = *proposal.claim;
    const bool has_lost_some = proposal.decision == Decision::kClaim && is_partly_lost(claim);
    return text_if(has_lost_some || is_replaced(*nodes_->find(claim.to), claim), "the slots have another owner");
  }
  const bus::Header& request = *proposal.request;
  std::optional<std::string> newer;
  if (request.slots == nullptr) return newer;
  request.slots->for_each([&](Slot s) {
    const Node* owner = slots_->owner(s);
    if (newer || owner == nullptr || owner->config_epoch <= request.config_epoch) return;
    newer = fmt::format("slot {} epoch ({}) > reqEpoch ({})", s.value, owner->config_epoch.value,
                        request.config_epoch.value);
  });
  return newer;
}

// Returns the candidate of an open vote that conflicts with the proposal. Looks only at re-elections if `of_reelection`
// is true, and only at elections of replicas if it is false.
std::optional<NodeId> Acceptor::find_open_vote(const Proposal& proposal, bool of_reelection) const {
  // A vote conflicts with a proposed in-sync set if a node outside the set could replace the proposer by that vote.
  const auto threatens_set = [&](const bus::OpenVote& vote) {
    return is_against(vote, *proposal.proposer) && !is_named_in(*proposal.set, vote.candidate);
  };
  // A vote to replace an earlier primary of the same shard counts too: its candidate could still replace `primary`.
  const auto threatens = [this](const bus::OpenVote& vote, const NodeId& primary) {
    const Node* node = nodes_->find(primary);
    return (vote.primary == primary || (node != nullptr && is_against(vote, *node))) && still_matters(vote);
  };
  const bus::Claim* claim = proposal.claim;
  // If this node is waiting for votes as a candidate, its own election may conflict with the proposal too.
  if (const std::optional<bus::OpenVote> own = own_candidacy(); own && !of_reelection) {
    if (claim != nullptr ? own->primary == claim->from || own->primary == claim->to : threatens_set(*own))
      return self_->id;
  }
  for (const bus::OpenVote& vote : votes_) {
    if ((vote.candidate == vote.primary) != of_reelection) continue;
    if (claim != nullptr ? threatens(vote, claim->from) || threatens(vote, claim->to) : threatens_set(vote)) {
      return vote.candidate;
    }
  }
  return std::nullopt;
}

std::optional<bus::OpenVote> Acceptor::own_candidacy() const {
  if (!election_->awaits_votes() || self_->primary == nullptr) return std::nullopt;
  return bus::OpenVote{self_->id, self_->primary->id, election_->epoch()};
}

std::optional<NodeId> Acceptor::possible_winner(const bus::Claim& claim) const {
  const Proposal proposal = Proposal::of_claim(claim);
  return find_open_vote(proposal, false).or_else([&] { return find_open_vote(proposal, true); });
}

// True if this voter will never accept the claim. The source of a slot move stores its claim before anyone else does.
// So if this node is the source and lacks the claim, it has given the claim up or never made it.
bool Acceptor::has_refused(const bus::Claim& claim) const {
  return !holds(claim) && (claim.from == self_->id || claim.epoch <= refused_up_to_);
}

bool Acceptor::may_be_elected(const Node& candidate, const bus::Standing& standing) const {
  const NodeId& primary = candidate.primary->id;
  return sets_.binding(primary) == nullptr || standing.accepts_loss ||
         std::ranges::count(sets_.members_of(primary), InSyncSet::Entry{candidate.id, standing.boot}) != 0;
}

// True if the vote can still have an effect, because a win of its candidate would take slots from their present owner.
bool Acceptor::still_matters(const bus::OpenVote& vote) const {
  const Node* primary = nodes_->find(vote.primary);
  if (!nodes_->contains(vote.candidate) || primary == nullptr) return false;
  if (primary->is_primary()) return primary->config_epoch.value <= vote.epoch.value;
  // The candidate stood against `primary`, which has since become a replica. A win could still replace the shard's new
  // primary. So the vote matters until this node knows that the new primary has reached the vote's epoch. This rule
  // applies only if the candidate has an in-sync set that limits who may be elected. Without such a set, the vote ends.
  return sets_.binding(vote.candidate) != nullptr &&
         (primary->primary == nullptr || primary->primary->config_epoch.value < vote.epoch.value);
}

// True if the election in which `vote` was given could replace `primary`.
bool Acceptor::may_depose(const bus::OpenVote& vote, const NodeId& primary) const {
  // A vote whose candidate is also the primary that it names belongs to a *re-election*. Suppose that a replica of A
  // stood for election and then fell silent. A cannot tell whether the replica won, so A stands for its own slots in a
  // later epoch. If A wins, it replaces whichever node is the shard's primary by then. So such a vote can depose a
  // primary that the vote does not name.
  const Node* node = vote.candidate == vote.primary ? nodes_->find(primary) : nullptr;
  return (vote.primary == primary || (node != nullptr && is_against(vote, *node))) && still_matters(vote);
}

bool Acceptor::may_be_deposed(const NodeId& primary, const std::vector<bus::OpenVote>& votes) const {
  return std::ranges::any_of(votes, [&](const bus::OpenVote& vote) { return may_depose(vote, primary); });
}

bool Acceptor::is_against(const bus::OpenVote& vote, const Node& primary) const {
  const Node* named = nodes_->find(vote.primary);
  if (named == nullptr || vote.candidate == primary.id || vote.epoch.value <= primary.config_epoch.value) return false;
  if (named == &primary || named->primary == &primary) return true;
  if (named->owns_slots()) return false;
  if (!named->shard_id.is_null()) return named->shard_id == primary.shard_id;
  // The candidate stood against `named`, and this node does not know the shard of `named`. That happens, for example,
  // if `named` is dead and this node has restarted. `primary` could be in the same shard, so this node assumes that the
  // vote is against `primary`.
  //
  // One observation disproves that: the candidate has won, and both the candidate and `primary` own slots. A winner
  // takes all slots of its shard, so `primary` must be in a different shard.
  const Node* winner = nodes_->find(vote.candidate);
  return !(primary.owns_slots() && winner != nullptr && winner->owns_slots() &&
           winner->config_epoch.value >= vote.epoch.value);
}

bool Acceptor::is_open(const bus::Claim& claim) const {
  const Node* from = nodes_->find(claim.from);
  if (from == nullptr || !nodes_->contains(claim.to) || claim.moved.empty()) return false;
  return from->is_primary() && from->config_epoch < claim.epoch && slots_->owns_all(*from, SlotSet::of(claim.moved));
}

// A claim moves all its slots at once, but this node can hear of the result in pieces. Suppose that a claim moves slots
// 1 and 2 from A to B, and this node misses the announcement. B then gives slot 2 to C. B's next heartbeat lists only
// slot 1. Until this node hears from C, it sees slot 1 at B and slot 2 still at A, although the claim has won.
bool Acceptor::is_partly_lost(const bus::Claim& claim) const {
  const Node* from = nodes_->find(claim.from);
  if (from == nullptr || !nodes_->contains(claim.to) || from->config_epoch >= claim.epoch) return false;
  const auto owned = slots_->of(*from);
  return owned && owned->intersects(SlotSet::of(claim.moved)) && !is_open(claim);
}

// True if another node has replaced `to`, the claim's target.
bool Acceptor::is_replaced(const Node& to, const bus::Claim& claim) const {
  bool replaced = !to.is_primary() || to.config_epoch >= claim.epoch;
  SlotSet lost = SlotSet::of(claim.kept);
  if (const auto owned = slots_->of(to)) lost -= *owned;
  lost.for_each([&](Slot s) {
    const Node* owner = slots_->owner(s);
    replaced |= owner != nullptr && owner->config_epoch > claim.kept_epoch && !slots_->is_unclaimed(s);
  });
  if (replaced || !claim.kept.empty() || to.shard_id.is_null()) return replaced;
  // The check above finds a successor by the slots that the target owned before the claim. This target owned none, so
  // look for a newer primary in the target's shard.
  return std::ranges::any_of(*nodes_, [&](const Node* n) {
    return n != &to && n->is_primary() && n->shard_id == to.shard_id && n->config_epoch > claim.kept_epoch;
  });
}

}  // namespace guccho::cluster
