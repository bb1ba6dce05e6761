// Steers the voter list towards the one that voter_choice.cc chooses, and back to the classic voters when a node needs
// those. This file only proposes; electorate.cc checks and decides each step. See docs/internals/voters.md.
#include <algorithm>
#include <set>
#include <tuple>

#include "node/cluster/electorate.h"
#include "node/cluster/rules.h"
#include "node/cluster/voter_choice.h"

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

bool holds_our_list(const Core& c, const Node& n) {
  return &n == c.self || (n.generation_heard && reachable(c, n) && !n.own.unsure && names_our_list(c, n.own));
}

// The primaries of the other cluster have a list of their own, or are so many that they take no list over.
bool has_joined_another_cluster(Core& c) {
  size_t without_list = 0;
  for (const Node* n : c.nodes) {
    if (!slot_primary(*n) || !n->own.meant) continue;
    if (has_another_founder(c, *n)) return true;
    without_list += n->own.electorate_tag == 0 ? 1 : 0;
  }
  return c.voters.list().chosen && wants_primaries(c) && 2 * without_list >= slot_primaries(c);
}

bool needs_classic_voters(Core& c) {
  const auto needs = [](const Node* n) { return is_older_or_foreign(*n) || n->placement.wants_classic; };
  return std::ranges::any_of(c.nodes, needs) || has_joined_another_cluster(c);
}

bool has_seat(const Core& c, const Node& n) {
  return votes_by_list(c) && is_on_list(c.voters.list(), n.id);
}

// The nodes of a shard without slots are about to be removed, perhaps all at once.
std::vector<Nominee> nominees_of(const Core& c) {
  std::vector<Nominee> nominees;
  for (const Node* n : c.nodes) {
    const bool is_away = !reachable(c, *n);
    const bool serves = (n->primary != nullptr ? *n->primary : *n).owns_slots();
    if (!has_place(*n) || !(is_away ? has_seat(c, *n) : serves)) continue;
    nominees.push_back({n->id, n->zone, n->placement.machine, slot_primary(*n), is_away});
  }
  return nominees;
}

bool has_settled(Core& c, const VoterChoice& choice) {
  if (c.voter_target.voters != choice.voters) c.voter_target = {choice.voters, c.now};
  return !choice.voters.empty() && c.now - c.voter_target.since >= kTargetSettles;
}

// A voter whose place is unknown here may be the one that keeps the balance.
bool may_worsen_balance(const Core& c, const VoterChoice& choice) {
  std::set<std::string_view> zones;
  bool knows_all_places = true;
  for (const Node* n : c.nodes) {
    if (!n->zone.empty()) zones.insert(n->zone);
    knows_all_places &= !has_seat(c, *n) || has_place(*n);
  }
  return !knows_all_places && choice.survives < (zones.size() > 1 ? FailureDomain::kZone : FailureDomain::kMachine);
}

// A voter may return soon, or an election may be under way.
bool is_unsettled(const Core& c) {
  if (std::ranges::any_of(c.nodes, [&c](const Node* n) { return n->own.stands && reachable(c, *n); })) return true;
  return std::ranges::any_of(c.nodes, [&c](const Node* n) {
    const bool stays_away = n->failed() && c.failures.failed_for(*n) > kSeatKept * c.config.node_timeout;
    return has_seat(c, *n) && !reachable(c, *n) && !stays_away;
  });
}

VoterList chosen_list(const Core& c, std::vector<NodeId> voters) {
  const VoterList& list = c.voters.list();
  return {.version = list.version + 1, .founder = list.founder, .voters = std::move(voters), .chosen = true};
}

VoterList joint_list(const Core& c, std::vector<NodeId> voters) {
  VoterList next = chosen_list(c, std::move(voters));
  next.joint = true;
  return next;
}

// Adds the node to the list, or removes it.
VoterList with_seat_changed(const Core& c, const NodeId& id) {
  std::vector<NodeId> voters = c.voters.list().voters;
  if (std::erase(voters, id) == 0) voters.insert(std::ranges::lower_bound(voters, id), id);
  return chosen_list(c, std::move(voters));
}

// Adds before it removes, in turns. It adds where the fewest voters are, and removes where the most are.
VoterList step_towards(const Core& c, const std::vector<NodeId>& target) {
  const bool adds = c.voters.list().voters.size() <= target.size();
  std::vector<const Node*> due;
  for (const Node* n : c.nodes) {
    const bool is_wanted = std::ranges::binary_search(target, n->id);
    if (is_wanted != has_seat(c, *n) && is_wanted == adds && (!adds || holds_our_list(c, *n))) due.push_back(n);
  }
  if (due.empty()) return {};
  const auto surplus = [&c](const Node* n) {
    size_t in_zone = 0;
    size_t on_machine = 0;
    for (const NodeId& id : c.voters.list().voters) {
      in_zone += c.find(id)->zone == n->zone ? 1 : 0;
      on_machine += c.find(id)->placement.machine == n->placement.machine ? 1 : 0;
    }
    return std::tuple(!reachable(c, *n), in_zone, on_machine);
  };
  return with_seat_changed(c, (adds ? std::ranges::min(due, {}, surplus) : std::ranges::max(due, {}, surplus))->id);
}

std::optional<VoterList> keep_chosen(Core& c) {
  const std::vector<NodeId>& voters = c.voters.list().voters;
  const auto forgotten = std::ranges::find_if(voters, [&c](const NodeId& id) { return !c.nodes.contains(id); });
  if (voters.size() - (forgotten != voters.end() ? 1 : 0) < kMinVoters) {
    for (const Node* n : c.nodes) {
      if (voters.size() > 1 && !has_seat(c, *n) && holds_our_list(c, *n)) return with_seat_changed(c, n->id);
    }
    return c.nodes.size() > voters.size() && voters.size() > 1 ? std::optional(VoterList()) : std::nullopt;
  }
  if (forgotten != voters.end()) return with_seat_changed(c, *forgotten);
  const VoterChoice choice = choose_voters(nominees_of(c));
  if (!has_settled(c, choice) || is_unsettled(c) || may_worsen_balance(c, choice)) return VoterList();
  return step_towards(c, choice.voters);
}

// Older voters know no joint list. With them, the classic rules bring the list to the primaries one by one.
std::optional<VoterList> return_to_classic(Core& c) {
  if (is_small_list(c) || has_joined_another_cluster(c)) return std::nullopt;
  size_t present = 0;
  for (const Node* n : c.nodes) {
    if (is_older_or_foreign(*n) && (has_seat(c, *n) || slot_primary(*n))) return std::nullopt;
    present += slot_primary(*n) && holds_our_list(c, *n) ? 1 : 0;
  }
  if (!wants_primaries(c)) {
    VoterList plain = chosen_list(c, c.voters.list().voters);
    plain.chosen = false;
    return plain;
  }
  // The list must first replace failed primaries, if the others are no majority.
  return 2 * present > slot_primaries(c) ? joint_list(c, c.voters.list().voters) : keep_chosen(c);
}

VoterList end_joint_list(Core& c) {
  VoterList next = chosen_list(c, c.voters.list().voters);
  next.primaries = needs_classic_voters(c) && wants_primaries(c);
  next.chosen = !next.primaries;
  return next;
}

}  // namespace

bool has_place(const Node& n) {
  return !n.zone.empty() || !n.placement.machine.empty();
}

bool may_begin_to_choose(Core& c) {
  if (!has_place(*c.self) || c.slots.assigned() < kSlotCount || needs_classic_voters(c)) return false;
  const VoterChoice choice = choose_voters(nominees_of(c));
  const bool is_better = choice.survives != FailureDomain::kNode || voter_count(c) > kMostClassicVoters;
  return has_settled(c, choice) && is_better &&
         std::ranges::all_of(c.nodes, [&c](const Node* n) { return n->in_handshake() || holds_our_list(c, *n); });
}

std::optional<VoterList> next_chosen_list(Core& c) {
  const VoterList& list = c.voters.list();
  if (list.joint) return end_joint_list(c);
  if (list.chosen) return needs_classic_voters(c) ? return_to_classic(c) : keep_chosen(c);
  if (no_automatic_failover(c) || !may_begin_to_choose(c)) return std::nullopt;
  return list.primaries ? joint_list(c, c.voter_target.voters) : chosen_list(c, list.voters);
}

}  // namespace guccho::cluster
