// When a promise of the acceptor, or its knowledge of the owners, stands in the way of a proposal.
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

// The texts about votes are those of Redis.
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

// An in-sync set that names the candidate takes nothing from it. This node's own candidacy counts as a vote.
std::optional<NodeId> Acceptor::find_open_vote(const Proposal& proposal, bool of_reelection) const {
  const auto threatens_set = [&](const bus::OpenVote& vote) {
    return is_against(vote, *proposal.proposer) && !is_named_in(*proposal.set, vote.candidate);
  };
  // A vote about the predecessor of a winner may still depose that winner.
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

// A source that does not hold its claim has given it up, or has never made it.
bool Acceptor::has_refused(const bus::Claim& claim) const {
  return !holds(claim) && (claim.from == self_->id || claim.epoch <= refused_up_to_);
}

bool Acceptor::may_be_elected(const Node& candidate, const bus::Standing& standing) const {
  const NodeId& primary = candidate.primary->id;
  return sets_.binding(primary) == nullptr || standing.accepts_loss ||
         std::ranges::count(sets_.members_of(primary), InSyncSet::Entry{candidate.id, standing.boot}) != 0;
}

// A win by this vote would still take slots from their owner.
bool Acceptor::still_matters(const bus::OpenVote& vote) const {
  const Node* primary = nodes_->find(vote.primary);
  if (!nodes_->contains(vote.candidate) || primary == nullptr) return false;
  if (primary->is_primary()) return primary->config_epoch.value <= vote.epoch.value;
  // It has a successor, which may have won in an earlier epoch.
  return sets_.binding(vote.candidate) != nullptr &&
         (primary->primary == nullptr || primary->primary->config_epoch.value < vote.epoch.value);
}

// A re-election would also depose the silent winner that it is meant against.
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
  // After a restart the shard of a dead node is unknown. But a known winner has left this primary its slots.
  const Node* winner = nodes_->find(vote.candidate);
  return !(primary.owns_slots() && winner != nullptr && winner->owns_slots() &&
           winner->config_epoch.value >= vote.epoch.value);
}

bool Acceptor::is_open(const bus::Claim& claim) const {
  const Node* from = nodes_->find(claim.from);
  if (from == nullptr || !nodes_->contains(claim.to) || claim.moved.empty()) return false;
  return from->is_primary() && from->config_epoch < claim.epoch && slots_->owns_all(*from, SlotSet::of(claim.moved));
}

// All slots of a claim pass at once. So the others may have passed too, and have left the target's shard since.
bool Acceptor::is_partly_lost(const bus::Claim& claim) const {
  const Node* from = nodes_->find(claim.from);
  if (from == nullptr || !nodes_->contains(claim.to) || from->config_epoch >= claim.epoch) return false;
  const auto owned = slots_->of(*from);
  return owned && owned->intersects(SlotSet::of(claim.moved)) && !is_open(claim);
}

// Whether another node has taken the place of `to`.
bool Acceptor::is_replaced(const Node& to, const bus::Claim& claim) const {
  bool replaced = !to.is_primary() || to.config_epoch >= claim.epoch;
  SlotSet lost = SlotSet::of(claim.kept);
  if (const auto owned = slots_->of(to)) lost -= *owned;
  lost.for_each([&](Slot s) {
    const Node* owner = slots_->owner(s);
    replaced |= owner != nullptr && owner->config_epoch > claim.kept_epoch && !slots_->is_unclaimed(s);
  });
  if (replaced || !claim.kept.empty() || to.shard_id.is_null()) return replaced;
  // The successor of a primary without slots takes none from it.
  return std::ranges::any_of(*nodes_, [&](const Node* n) {
    return n != &to && n->is_primary() && n->shard_id == to.shard_id && n->config_epoch > claim.kept_epoch;
  });
}

}  // namespace guccho::cluster
