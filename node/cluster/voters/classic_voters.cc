// Plans the list under the classic rules: all nodes vote if there are one or two slot owners, and otherwise the slot
// owners vote.
#include "node/cluster/links/links.h"
#include "node/cluster/voters/list_planner.h"
#include "node/cluster/voters/voter_list.h"
#include "node/cluster/voters/voters.h"

namespace guccho::cluster {

const bus::VoterList& ListPlanner::list() const {
  return voters_->list();
}

bus::VoterList ListPlanner::next_version(bool is_chosen) const {
  return {.version = list().version + 1, .founder = list().founder, .voters = list().voters, .chosen = is_chosen};
}

// The proposer is the reachable voter with the smallest ID. Unless the list is chosen by zone, voters that own slots
// come before all others. Peers of other servers are skipped: they cannot read a joint list, so they could not
// finish a switch between slot owners and chosen voters.
bool ListPlanner::is_proposer() const {
  const auto is_ours = [&](const Node* n) { return voters_->is_voter(*n) && !voters_->has_another_founder(*n); };
  const bool needs_owner =
      !list().chosen && std::ranges::any_of(*nodes_, [&](const Node* n) { return is_slot_owner(*n) && is_ours(n); });
  const auto may_propose = [&](const Node* n) { return is_ours(n) && (!needs_owner || is_slot_owner(*n)); };
  return may_propose(self_) && std::ranges::none_of(*nodes_, [&](const Node* n) {
           return n->id < self_->id && may_propose(n) && n->is_guccho() && links_->is_reachable(*n);
         });
}

ListPlanner::Plan ListPlanner::next_list() {
  voters_->update_census();
  if (voters_->yields_to_rival() && !voters_->votes_by_primaries()) return yield_to_rival();
  if (list().joint) {
    const bool primaries = needs_classic_voters() && voters_->wants_primaries();
    bus::VoterList next = next_version(!primaries);
    next.primaries = primaries;
    return next;
  }
  if (list().chosen) return needs_classic_voters() ? return_to_classic() : keep_chosen();
  if (voters_->no_automatic_failover() || !may_begin_to_choose()) return next_classic_list();
  return list().primaries ? joint_list(target_) : next_version(true);
}

// Returns the list with one voter removed, never this node, or nullopt once fewer than three voters are left. Only a
// list that small can be given up for another cluster's list.
ListPlanner::Plan ListPlanner::yield_to_rival() const {
  if (!decides_by_vote(list())) return std::nullopt;
  bus::VoterList next = next_version(false);
  next.voters.erase(next.voters.back() != self_->id ? next.voters.end() - 1 : next.voters.begin());
  return next;
}

// True if voters may be added now. Only a list with a single voter ever has to wait.
//
// Suppose that the single voter added the first peer that holds the list, and that peer then went down. A list of two
// needs both voters for a majority, so the list could not grow any further. So the single voter waits until all
// reachable Guccho peers hold a list, and adds the peers in a single change. The wait ends after kFoundingDelay.
bool ListPlanner::may_add_newcomers() const {
  if (list().voters.size() != 1 || voters_->held_since() <= now() - kFoundingDelay) return true;
  return std::ranges::none_of(*nodes_, [&](const Node* n) {
    return n != self_ && n->is_guccho() && links_->is_reachable(*n) && n->own.electorate_tag == 0;
  });
}

// True if the slot owners cannot take over the voting yet, because two or more of them are not on the list. A majority
// of the list and a majority of the slot owners might then not overlap.
bool ListPlanner::must_wait_for_owners() const {
  const auto is_missing = [&](const Node* n) {
    return is_slot_owner(*n) && !n->is_other_server() && !is_on_list(list(), n->id);
  };
  return decides_by_vote(list()) && std::ranges::count_if(*nodes_, is_missing) > 1;
}

ListPlanner::Plan ListPlanner::next_classic_list() const {
  const bool primaries = voters_->wants_primaries();
  bus::VoterList next = next_version(false);
  if (list().primaries) {
    next.voters.clear();
    for (const Node* n : *nodes_) {
      if (is_slot_owner(*n)) next.voters.push_back(n->id);
    }
    return primaries || next.voters.empty() ? Plan() : next;
  }
  const auto should_vote = [&](const Node* n) { return n != nullptr && (!primaries || is_slot_owner(*n)); };
  const bool is_alone = list().voters.size() == 1;
  // Remove voters before adding any. A forgotten node that stays on the list makes a majority harder to reach.
  for (const NodeId& id : list().voters) {
    if (is_alone || should_vote(nodes_->find(id))) continue;
    std::erase(next.voters, id);
    return next;
  }
  if (!may_add_newcomers()) return std::nullopt;
  for (const Node* n : *nodes_) {
    // Add only a node that already holds a version of the list. Any other node would not answer as a voter.
    const bool is_ready = n->is_guccho() && links_->is_reachable(*n) && voters_->has_our_founder(*n);
    if (is_on_list(list(), n->id) || !is_ready || !should_vote(n) || next.voters.size() == bus::kMaxVoters) continue;
    add_voter(next, n->id);
    if (!is_alone) break;
  }
  if (next.voters != list().voters) return next;
  if (!primaries || must_wait_for_owners()) return std::nullopt;
  next.primaries = true;
  return next;
}

}  // namespace guccho::cluster
