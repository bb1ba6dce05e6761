// Replaces a list whose majority is gone. The remaining voters can never agree on a change, so an administrator or the
// operator must order the replacement.
#include <fmt/core.h>

#include "node/cluster/links/links.h"
#include "node/cluster/voters/voters.h"

namespace guccho::cluster {
namespace {

// A list that is replaced by order skips at least this many versions, to outrank any list that the lost voters may have
// decided. A random number is added, so that replacements on two sides of a partition get different versions.
constexpr uint64_t kMinVersionsSkipped = 1000;

}  // namespace

size_t Voters::known_voters() const {
  return static_cast<size_t>(
      std::ranges::count_if(list().voters, [&](const NodeId& id) { return nodes_->contains(id); }));
}

// True if this node owns slots and may go on as the only voter: the list has two voters, this node and a peer that
// CLUSTER FORGET has removed. A majority of two voters needs both, so the peer cannot have decided anything without
// this node. But if this node may have accepted a next list, the peer could hold that list, and the result is false.
bool Voters::is_left_alone() const {
  if (list().primaries || list().voters.size() != 2 || may_have_accepted()) return false;
  return is_on_list(list(), self_->id) && is_slot_owner(*self_) && known_voters() == 1;
}

bool Voters::majority_is_forgotten() const {
  return votes_by_list() && is_slot_owner(*self_) && known_voters() < quorum() && !is_left_alone();
}

bool Voters::is_vote_needed(const Node& node) const {
  if (!votes_by_list() || is_small_list() || !is_voter(node) || !links_->is_reachable(node)) return false;
  if (!is_voter(*self_) && !list().chosen) return false;
  Tally others = tally();
  for (const Node* n : *nodes_) {
    if (n != &node && links_->is_reachable(*n)) others.add(*n);
  }
  return !others.is_majority();
}

void Voters::report_lost_voters() {
  if (!majority_is_forgotten()) return;
  step_->log(LogLevel::kWarning,
             fmt::format("VotersLost: {} of the {} voters are known here, no majority: the voter list cannot change "
                         "any more and nobody can be elected. If the forgotten ones are gone for good, CLUSTER "
                         "FAILOVER TAKEOVER, sent to this primary, makes a list of those that are left.",
                         known_voters(), voter_count()));
}

void Voters::drop_voters(const std::vector<NodeId>& ended) {
  bus::VoterList next = list();
  next.joint = false;
  next.version += kMinVersionsSkipped + step_->rng.below(kMinVersionsSkipped * 1000);
  std::erase_if(next.voters,
                [&](const NodeId& id) { return !nodes_->contains(id) || std::ranges::count(ended, id) != 0; });
  if (!is_on_list(next, self_->id)) add_voter(next, self_->id);
  step_->log(LogLevel::kWarning, "Making a new voter list of those that are left, by order.");
  adopt(next, MadeBy::kUs);
}

bool Voters::found_list_again() {
  if (!majority_is_forgotten()) return false;
  drop_voters({});
  return true;
}

// True if so many voters are in `ended` that the rest are no majority. A voter with an open link counts as alive, even
// if the operator lists it in `ended`.
bool Voters::majority_has_ended(const std::vector<NodeId>& ended) const {
  Tally gone = tally();
  for (const Node* n : *nodes_) {
    if (n != self_ && !links_->is_open(*n) && std::ranges::count(ended, n->id) != 0) gone.add(*n);
  }
  for (const NodeId& id : list().voters) {
    if (std::ranges::count(ended, id) != 0 && !nodes_->contains(id)) gone.add_forgotten(id);
  }
  return gone.prevents_majority();
}

Answer Voters::handle(const request::DropVoters& r) {
  if (!is_slot_owner(*self_) || !votes_by_list())
    return refuse(Refusal::Kind::kWrongRole, "ERR This node is no primary with a list of voters");
  if (!majority_has_ended(r.ended))
    return refuse(Refusal::Kind::kVoteNeeded, "ERR A majority of the voters may be left");
  drop_voters(r.ended);
  return "OK";
}

}  // namespace guccho::cluster
