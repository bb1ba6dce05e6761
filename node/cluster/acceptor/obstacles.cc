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

// Returns the candidate of an open vote that conflicts with the proposal. If this node is a candidate, it counts as
// having voted for itself. A proposed in-sync set does not conflict with a vote for one of the set's members.
std::optional<NodeId> Acceptor::find_open_vote(const Proposal& proposal, bool of_reelection) const {
  const auto threatens_set = [&](const bus::OpenVote& vote) {
    return is_against(vote, *proposal.proposer) && !is_named_in(*proposal.set, vote.candidate);
  };
  // A vote to replace an earlier primary of the same shard counts too: its candidate could still replace `primary`.
  const auto threatens = [this](const bus::OpenVote& vote, const NodeId& primary) {
    const Node* node = nodes_->find(primary);
    return (vote.primary == primary || (node != nullptr && is_against(vote, *node))) && still_matters(vote);
  };
  const bus::Claim* claim = proposal.claim;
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
  // The vote was to replace `primary`, which has since become a replica. The candidate could still replace the shard's
  // new primary, unless the new primary is known to have the vote's epoch or a later one.
  return sets_.binding(vote.candidate) != nullptr &&
         (primary->primary == nullptr || primary->primary->config_epoch.value < vote.epoch.value);
}

// True if the election in which `vote` was given could replace `primary`. In a re-election, a primary stands for its
// own slots. Its win replaces any other primary of the shard, such as a replica that was elected and then fell silent.
bool Acceptor::may_depose(const bus::OpenVote& vote, const NodeId& primary) const {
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
  // The vote was to replace `named`, whose shard is unknown (say, `named` is dead and this node has restarted). To be
  // safe, assume that `primary` is in that shard. But if the candidate has won and `primary` still owns slots, the win
  // did not replace `primary`.
  const Node* winner = nodes_->find(vote.candidate);
  return !(primary.owns_slots() && winner != nullptr && winner->owns_slots() &&
           winner->config_epoch.value >= vote.epoch.value);
}

bool Acceptor::is_open(const bus::Claim& claim) const {
  const Node* from = nodes_->find(claim.from);
  if (from == nullptr || !nodes_->contains(claim.to) || claim.moved.empty()) return false;
  return from->is_primary() && from->config_epoch < claim.epoch && slots_->owns_all(*from, SlotSet::of(claim.moved));
}

// A claim moves all its slots at once, so if some have left the source, the claim may have won. Say it moved slots 1
// and 2, and the target then gave slot 2 to a third shard. If this node missed both moves of slot 2, it sees slot 1 at
// the target and slot 2 still at the source.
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
