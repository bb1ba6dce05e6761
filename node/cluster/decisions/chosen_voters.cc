// Steers the voter list towards the one that voter_choice.cc chooses, and back to the classic voters when a node needs
// those. This file only proposes; electorate.cc checks and decides each step. See docs/internals/voters.md.
#include "node/cluster/decisions/chosen_voters.h"

#include <set>
#include <tuple>

#include "node/cluster/failures/failure_detector.h"
#include "node/cluster/links/links.h"
#include "node/cluster/quorum/voter_list.h"
#include "node/cluster/quorum/voters.h"
#include "node/cluster/state/slot_owners.h"
#include "node/cluster/state/voter_register.h"

namespace guccho::cluster {
namespace {

using bus::VoterList;

// A new list cancels the elections that are under way, so the cluster must have settled first.
constexpr Millis kTargetSettles{1000};
// A failed voter keeps its seat for so many node timeouts.
constexpr int kSeatKept = 10;

bool is_older_or_foreign(const Node& n) {
  return n.version.lacks_healing();
}

}  // namespace

bool ChosenVoters::holds_our_list(const Node& n) const {
  return &n == self_ ||
         (n.generation_heard && links_->is_reachable(n) && !n.own.unsure && voters_.names_our_list(n.own));
}

// The primaries of the other cluster have a list of their own, or are so many that they take no list over.
bool ChosenVoters::has_joined_another_cluster() {
  size_t without_list = 0;
  for (const Node* n : *nodes_) {
    if (!is_slot_owner(*n) || !n->own.meant) continue;
    if (voters_.has_another_founder(*n)) return true;
    without_list += n->own.electorate_tag == 0 ? 1 : 0;
  }
  return electorate_.list().chosen && voters_.wants_primaries() && 2 * without_list >= voters_.slot_primaries();
}

bool ChosenVoters::needs_classic_voters() {
  const auto needs = [](const Node* n) { return is_older_or_foreign(*n) || n->placement.wants_classic; };
  return std::ranges::any_of(*nodes_, needs) || has_joined_another_cluster();
}

bool ChosenVoters::has_seat(const Node& n) const {
  return voters_.votes_by_list() && is_on_list(electorate_.list(), n.id);
}

// The nodes of a shard without slots are about to be removed, perhaps all at once.
std::vector<Nominee> ChosenVoters::nominees_of() const {
  std::vector<Nominee> nominees;
  for (const Node* n : *nodes_) {
    const bool is_away = !links_->is_reachable(*n);
    const bool serves = (n->primary != nullptr ? *n->primary : *n).owns_slots();
    if (!has_place(*n) || !(is_away ? has_seat(*n) : serves)) continue;
    nominees.push_back({n->id, n->zone, n->placement.machine, is_slot_owner(*n), is_away});
  }
  return nominees;
}

bool ChosenVoters::has_settled(const VoterChoice& choice) {
  if (voter_target_.voters != choice.voters) voter_target_ = {choice.voters, now()};
  return !choice.voters.empty() && now() - voter_target_.since >= kTargetSettles;
}

// A voter whose place is unknown here may be the one that keeps the balance.
bool ChosenVoters::may_worsen_balance(const VoterChoice& choice) const {
  std::set<std::string_view> zones;
  bool knows_all_places = true;
  for (const Node* n : *nodes_) {
    if (!n->zone.empty()) zones.insert(n->zone);
    knows_all_places &= !has_seat(*n) || has_place(*n);
  }
  return !knows_all_places && choice.survives < (zones.size() > 1 ? FailureDomain::kZone : FailureDomain::kMachine);
}

// A voter may return soon, or an election may be under way.
bool ChosenVoters::is_unsettled() const {
  if (std::ranges::any_of(*nodes_, [&](const Node* n) { return n->own.stands && links_->is_reachable(*n); }))
    return true;
  return std::ranges::any_of(*nodes_, [&](const Node* n) {
    const bool stays_away = n->failed() && failures_->failed_for(*n) > kSeatKept * config_.node_timeout;
    return has_seat(*n) && !links_->is_reachable(*n) && !stays_away;
  });
}

VoterList ChosenVoters::chosen_list(std::vector<NodeId> voters) const {
  const VoterList& list = electorate_.list();
  return {.version = list.version + 1, .founder = list.founder, .voters = std::move(voters), .chosen = true};
}

VoterList ChosenVoters::joint_list(std::vector<NodeId> voters) const {
  VoterList next = chosen_list(std::move(voters));
  next.joint = true;
  return next;
}

// Adds the node to the list, or removes it.
VoterList ChosenVoters::with_seat_changed(const NodeId& id) const {
  std::vector<NodeId> voters = electorate_.list().voters;
  if (std::erase(voters, id) == 0) voters.insert(std::ranges::lower_bound(voters, id), id);
  return chosen_list(std::move(voters));
}

// Adds before it removes, in turns. It adds where the fewest voters are, and removes where the most are.
VoterList ChosenVoters::step_towards(const std::vector<NodeId>& target) const {
  const bool adds = electorate_.list().voters.size() <= target.size();
  std::vector<const Node*> due;
  for (const Node* n : *nodes_) {
    const bool is_wanted = std::ranges::binary_search(target, n->id);
    if (is_wanted != has_seat(*n) && is_wanted == adds && (!adds || holds_our_list(*n))) due.push_back(n);
  }
  if (due.empty()) return {};
  const auto surplus = [&](const Node* n) {
    size_t in_zone = 0;
    size_t on_machine = 0;
    for (const NodeId& id : electorate_.list().voters) {
      in_zone += nodes_->find(id)->zone == n->zone ? 1 : 0;
      on_machine += nodes_->find(id)->placement.machine == n->placement.machine ? 1 : 0;
    }
    return std::tuple(!links_->is_reachable(*n), in_zone, on_machine);
  };
  return with_seat_changed((adds ? std::ranges::min(due, {}, surplus) : std::ranges::max(due, {}, surplus))->id);
}

std::optional<VoterList> ChosenVoters::keep_chosen() {
  const std::vector<NodeId>& voters = electorate_.list().voters;
  const auto forgotten = std::ranges::find_if(voters, [&](const NodeId& id) { return !nodes_->contains(id); });
  if (voters.size() - (forgotten != voters.end() ? 1 : 0) < kMinVoters) {
    for (const Node* n : *nodes_) {
      if (voters.size() > 1 && !has_seat(*n) && holds_our_list(*n)) return with_seat_changed(n->id);
    }
    return nodes_->size() > voters.size() && voters.size() > 1 ? std::optional(VoterList()) : std::nullopt;
  }
  if (forgotten != voters.end()) return with_seat_changed(*forgotten);
  const VoterChoice choice = choose_voters(nominees_of());
  if (!has_settled(choice) || is_unsettled() || may_worsen_balance(choice)) return VoterList();
  return step_towards(choice.voters);
}

// Older voters know no joint list. With them, the classic rules bring the list to the primaries one by one.
std::optional<VoterList> ChosenVoters::return_to_classic() {
  if (voters_.is_small_list() || has_joined_another_cluster()) return std::nullopt;
  size_t present = 0;
  for (const Node* n : *nodes_) {
    if (is_older_or_foreign(*n) && (has_seat(*n) || is_slot_owner(*n))) return std::nullopt;
    present += is_slot_owner(*n) && holds_our_list(*n) ? 1 : 0;
  }
  if (!voters_.wants_primaries()) {
    VoterList plain = chosen_list(electorate_.list().voters);
    plain.chosen = false;
    return plain;
  }
  // The list must first replace failed primaries, if the others are no majority.
  return 2 * present > voters_.slot_primaries() ? joint_list(electorate_.list().voters) : keep_chosen();
}

VoterList ChosenVoters::end_joint_list() {
  VoterList next = chosen_list(electorate_.list().voters);
  next.primaries = needs_classic_voters() && voters_.wants_primaries();
  next.chosen = !next.primaries;
  return next;
}

bool ChosenVoters::may_begin_to_choose() {
  if (!has_place(*self_) || slots_.assigned() < kSlotCount || needs_classic_voters()) return false;
  const VoterChoice choice = choose_voters(nominees_of());
  const bool is_better = choice.survives != FailureDomain::kNode || voters_.voter_count() > kMostClassicVoters;
  return has_settled(choice) && is_better &&
         std::ranges::all_of(*nodes_, [&](const Node* n) { return n->in_handshake() || holds_our_list(*n); });
}

std::optional<VoterList> ChosenVoters::next_chosen_list() {
  const VoterList& list = electorate_.list();
  if (list.joint) return end_joint_list();
  if (list.chosen) return needs_classic_voters() ? return_to_classic() : keep_chosen();
  if (voters_.no_automatic_failover() || !may_begin_to_choose()) return std::nullopt;
  return list.primaries ? joint_list(voter_target_.voters) : chosen_list(list.voters);
}

}  // namespace guccho::cluster
