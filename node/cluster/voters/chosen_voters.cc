// Changes the voter list step by step until its voters are spread over the zones. If a node cannot use such a list, or
// asks not to, returns to the classic rules (classic_voters.cc).
#include <set>
#include <tuple>

#include "node/cluster/failures/failure_detector.h"
#include "node/cluster/links/links.h"
#include "node/cluster/ownership/slot_ownership.h"
#include "node/cluster/voters/list_planner.h"
#include "node/cluster/voters/voter_list.h"
#include "node/cluster/voters/voters.h"

namespace guccho::cluster {
namespace {

// The list changes only after the wanted set of voters has stayed the same for this long, because each change cancels
// the running elections.
constexpr Millis kTargetSettles{1000};
// A voter that is marked FAIL stays on the list for this many node timeouts.
constexpr int kSeatKept = 10;

}  // namespace

bool ListPlanner::has_seat(const Node& node) const {
  return voters_->votes_by_list() && is_on_list(list(), node.id);
}

bool ListPlanner::holds_our_list(const Node& node) const {
  return &node == self_ ||
         (node.generation_heard && links_->is_reachable(node) && !node.own.unsure && voters_->names_our_list(node.own));
}

// True if the slot owners show that this cluster was joined with a second cluster.
bool ListPlanner::has_joined_another_cluster() const {
  size_t without_list = 0;
  for (const Node* n : *nodes_) {
    if (!is_slot_owner(*n) || !n->own.meant) continue;
    // This slot owner holds a voter list that is unrelated to this node's list.
    if (voters_->has_another_founder(*n)) return true;
    without_list += n->own.electorate_tag == 0 ? 1 : 0;
  }
  // The second cluster may have had no list at all. A slot owner without a list adopts this node's list only after a
  // majority of the slot owners holds it (see may_begin_with()). So if half or more of the slot owners have no list,
  // they would wait for each other forever.
  return list().chosen && voters_->wants_primaries() && 2 * without_list >= voters_->slot_owner_count();
}

bool ListPlanner::needs_classic_voters() const {
  const auto needs = [](const Node* n) { return n->is_other_server() || n->placement.wants_classic; };
  return std::ranges::any_of(*nodes_, needs) || has_joined_another_cluster();
}

// Returns the voters that the list should have. Nodes of a shard without slots are not chosen, since they are about to
// be removed, perhaps all together.
VoterChoice ListPlanner::choose() const {
  std::vector<Nominee> nominees;
  for (const Node* n : *nodes_) {
    const bool is_away = !links_->is_reachable(*n);
    if (!has_place(*n) || !(is_away ? has_seat(*n) : primary_or_self(*n).owns_slots())) continue;
    nominees.push_back({n->id, n->zone, n->placement.machine, is_slot_owner(*n), is_away});
  }
  return choose_voters(nominees);
}

bool ListPlanner::has_settled(const VoterChoice& choice) {
  if (std::exchange(target_, choice.voters) != choice.voters) target_since_ = now();
  return !target_.empty() && now() - target_since_ >= kTargetSettles;
}

// True if a change towards `choice` might leave the voters less well spread than they are now.
//
// Suppose that this node does not know the zone or machine of some voter. choose() leaves that voter out, although the
// present list might be well spread thanks to that voter. So `choice` is trusted only if it keeps a majority when any
// zone fails. If at most one zone is known, it is enough that `choice` keeps a majority when any machine fails.
bool ListPlanner::may_worsen_balance(const VoterChoice& choice) const {
  std::set<std::string_view> zones;
  bool knows_all_places = true;
  for (const Node* n : *nodes_) {
    if (!n->zone.empty()) zones.insert(n->zone);
    knows_all_places &= !has_seat(*n) || has_place(*n);
  }
  return !knows_all_places && choice.survives < (zones.size() > 1 ? FailureDomain::kZone : FailureDomain::kMachine);
}

// Returns true if an election is under way, or if an unreachable voter might return soon.
bool ListPlanner::is_unsettled() const {
  return std::ranges::any_of(*nodes_, [&](const Node* n) {
    if (links_->is_reachable(*n)) return n->own.stands;
    return has_seat(*n) && !(n->failed() && failures_->failed_for(*n) > kSeatKept * config_.node_timeout);
  });
}

bus::VoterList ListPlanner::joint_list(std::vector<NodeId> voters) const {
  bus::VoterList next = next_version(true);
  next.voters = std::move(voters);
  next.joint = true;
  return next;
}

// Returns the next version of the list, with the node added if it is missing and removed otherwise.
bus::VoterList ListPlanner::with_seat_changed(const NodeId& id) const {
  bus::VoterList next = next_version(true);
  if (std::erase(next.voters, id) == 0) add_voter(next, id);
  return next;
}

// Returns the next version of the list, one voter closer to `target`. Removes a voter if the list is longer than
// `target`, and otherwise adds one. An addition prefers the zone, and then the machine, with the fewest voters. A
// removal prefers an unreachable voter, and then the zone and machine with the most voters.
ListPlanner::Plan ListPlanner::step_towards(const std::vector<NodeId>& target) const {
  const bool adds = list().voters.size() <= target.size();
  std::vector<const Node*> due;
  for (const Node* n : *nodes_) {
    const bool is_wanted = std::ranges::binary_search(target, n->id);
    if (is_wanted != has_seat(*n) && is_wanted == adds && (!adds || holds_our_list(*n))) due.push_back(n);
  }
  if (due.empty()) return std::nullopt;
  const auto surplus = [&](const Node* n) {
    size_t in_zone = 0;
    size_t on_machine = 0;
    for (const NodeId& id : list().voters) {
      in_zone += nodes_->find(id)->zone == n->zone ? 1 : 0;
      on_machine += nodes_->find(id)->placement.machine == n->placement.machine ? 1 : 0;
    }
    return std::tuple(!links_->is_reachable(*n), in_zone, on_machine);
  };
  return with_seat_changed((adds ? std::ranges::min(due, {}, surplus) : std::ranges::max(due, {}, surplus))->id);
}

ListPlanner::Plan ListPlanner::keep_chosen() {
  const std::vector<NodeId>& voters = list().voters;
  const auto forgotten = std::ranges::find_if(voters, [&](const NodeId& id) { return !nodes_->contains(id); });
  // `forgotten` is a voter that is no longer a member of the cluster. If the list has fewer than three other voters,
  // add a voter before removing that one. Any node that has stored the current list will do.
  if (voters.size() - (forgotten != voters.end() ? 1 : 0) < kMinVoters) {
    if (voters.size() <= 1) return next_classic_list();
    for (const Node* n : *nodes_) {
      if (!has_seat(*n) && holds_our_list(*n)) return with_seat_changed(n->id);
    }
    return nodes_->size() > voters.size() ? Plan() : next_classic_list();
  }
  if (forgotten != voters.end()) return with_seat_changed(*forgotten);
  const VoterChoice choice = choose();
  if (!has_settled(choice) || is_unsettled() || may_worsen_balance(choice)) return std::nullopt;
  return step_towards(choice.voters);
}

ListPlanner::Plan ListPlanner::return_to_classic() {
  if (voters_->is_small_list() || has_joined_another_cluster()) return next_classic_list();
  size_t present = 0;
  for (const Node* n : *nodes_) {
    // The vote normally returns to the slot owners through a joint list, under which both groups vote. Another
    // server cannot read a joint list. If such a node would have to vote, change one voter at a time instead.
    if (n->is_other_server() && (has_seat(*n) || is_slot_owner(*n))) return next_classic_list();
    present += is_slot_owner(*n) && holds_our_list(*n) ? 1 : 0;
  }
  if (!voters_->wants_primaries()) return next_version(false);
  // Let the slot owners vote again only if a majority of them is reachable and holds this list. Until then, keep the
  // listed voters, which can elect replacements for the owners that are down.
  return 2 * present > voters_->slot_owner_count() ? joint_list(list().voters) : keep_chosen();
}

bool ListPlanner::may_begin_to_choose() {
  if (!has_place(*self_) || slots_->assigned() < kSlotCount || needs_classic_voters()) return false;
  const VoterChoice choice = choose();
  const bool is_better = choice.survives != FailureDomain::kNode || voters_->voter_count() > kMaxClassicVoters;
  return has_settled(choice) && is_better &&
         std::ranges::all_of(*nodes_, [&](const Node* n) { return n->in_handshake() || holds_our_list(*n); });
}

}  // namespace guccho::cluster
