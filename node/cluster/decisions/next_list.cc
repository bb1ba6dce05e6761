// The classic rules change the list by one voter at a time. electorate.cc has the reasons.
#include "node/cluster/decisions/next_list.h"

#include "node/cluster/decisions/chosen_voters.h"
#include "node/cluster/links/links.h"
#include "node/cluster/quorum/voter_list.h"
#include "node/cluster/quorum/voters.h"
#include "node/cluster/state/voter_register.h"

namespace guccho::cluster {
namespace {

using bus::VoterList;

VoterList next_version(const VoterList& list) {
  VoterList next = list;
  ++next.version;
  next.chosen = false;
  return next;
}

}  // namespace

bool NextList::must_give_way() const {
  return lists_.rival.heard && now() - *lists_.rival.heard < kRivalForgotten;
}

// One voter less, ourselves last; version 0: what is left decides nothing any more.
VoterList NextList::give_way() const {
  const VoterList& list = electorate_.list();
  if (!decides_by_vote(list)) return {};
  VoterList next = next_version(list);
  std::erase(next.voters, next.voters.back() != self_->id ? next.voters.back() : next.voters.front());
  return next;
}

// Slot-owning primaries that do not count by the list yet. Two majorities must meet: of those who will vote instead of
// a list that decides, at most one may be new.
bool NextList::must_wait_for_owners(const VoterList& list) const {
  const auto missing = std::count_if(nodes_->begin(), nodes_->end(), [&](const Node* n) {
    return is_slot_owner(*n) && !n->is_redis() && !is_on_list(list, n->id);
  });
  return decides_by_vote(list) && missing > 1;
}

// Who should vote, too, and holds our list: one that does not (yet) would not answer.
std::vector<NodeId> NextList::newcomers(const VoterList& list, bool primaries) const {
  std::vector<NodeId> out;
  for (const Node* n : *nodes_) {
    if (is_on_list(list, n->id) || !n->is_guccho() || !links_->is_reachable(*n) || !voters_.has_our_founder(*n))
      continue;
    if (!primaries || is_slot_owner(*n)) out.push_back(n->id);
  }
  return out;
}

// A single voter waits a while for those who have just been told of the list: all are to be taken on at once.
bool NextList::others_will_follow() const {
  if (!electorate_.held_since() || now() - *electorate_.held_since() >= kFoundingDelay) return false;
  return std::any_of(nodes_->begin(), nodes_->end(), [&](const Node* n) {
    return n != self_ && n->is_guccho() && links_->is_reachable(*n) && n->own.electorate_tag == 0;
  });
}

// The list that should come next; version 0: none. Removals first: a forgotten node must not count in majorities.
VoterList NextList::choose() {
  const VoterList& list = electorate_.list();
  const bool primaries = voters_.wants_primaries();
  if (must_give_way() && !voters_.votes_by_primaries()) return give_way();
  if (const std::optional<VoterList> chosen = chosen_voters_.next_chosen_list()) return *chosen;
  VoterList next = next_version(list);
  if (list.primaries) {
    if (primaries) return {};
    next.primaries = false;
    next.voters.clear();
    for (const Node* n : *nodes_) {
      if (is_slot_owner(*n)) next.voters.push_back(n->id);
    }
    return next.voters.empty() ? VoterList() : next;
  }
  for (const NodeId& id : list.voters) {
    const Node* n = nodes_->find(id);
    if (n != nullptr && (!primaries || is_slot_owner(*n))) continue;
    if (list.voters.size() == 1) break;
    std::erase(next.voters, id);
    return next;
  }
  const bool alone = list.voters.size() == 1;
  if (alone && others_will_follow()) return {};
  for (const NodeId& id : newcomers(list, primaries)) {
    if (next.voters.size() == bus::kMaxVoters) break;
    add_voter(next, id);
    if (!alone) break;
  }
  if (next.voters != list.voters) return next;
  if (!primaries || must_wait_for_owners(list)) return {};
  next.primaries = true;
  return next;
}

// One proposer at a time keeps ballots from competing; safety does not depend on it. A slot-owning primary, or any
// voter when none of them owns slots (others took them when two clusters were joined). An older node could not end
// a joint list, so nobody waits for it.
bool NextList::is_proposer() {
  if (!voters_.is_voter(*self_)) return false;
  const auto ours = [&](const Node& n) { return voters_.is_voter(n) && !voters_.has_another_founder(n); };
  const bool have_primary =
      !electorate_.list().chosen &&
      std::any_of(nodes_->begin(), nodes_->end(), [&](const Node* n) { return is_slot_owner(*n) && ours(*n); });
  const auto may_propose = [&](const Node& n) { return ours(n) && (!have_primary || is_slot_owner(n)); };
  if (!may_propose(*self_)) return false;
  for (const Node* n : *nodes_) {
    if (n == self_) return true;
    if (may_propose(*n) && n->version.knows_healing() && links_->is_reachable(*n)) return false;
  }
  return true;
}

}  // namespace guccho::cluster
