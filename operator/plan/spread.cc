// Primaries vote. If one machine has so many of them that the others are no majority, its end leaves nobody who can
// elect their replicas: then primaries hand their role to replicas on other machines. Chosen voters do not need that,
// but it still spreads the load, and the primaries vote again when a foreign node joins.
#include "operator/plan/spread.h"

#include <fmt/format.h>

#include <algorithm>
#include <deque>
#include <set>

#include "operator/plan/behaviours.h"
#include "operator/plan/handover.h"
#include "operator/plan/incomplete.h"
#include "operator/plan/rollout.h"
#include "operator/plan/volumes.h"
#include "operator/plan/voters.h"

namespace guccho::ops {
namespace {

// Fewer decide nothing by vote. With fewer primaries, all members vote.
constexpr size_t kFewestVoters = 3;

// The shortest chain of hand-overs that leads from this machine to one that may have more. The last of them is done
// first, so that no machine ever gets too many; the next plan finds a shorter chain.
const Member* last_heir(const Picture& picture, const VoterPlacement& machines, const std::string& from) {
  std::set<std::string> seen = {from};
  std::deque<std::string> queue = {from};
  for (; !queue.empty(); queue.pop_front()) {
    const auto here = machines.by_machine.find(queue.front());
    if (here == machines.by_machine.end()) continue;
    for (const Member* primary : here->second) {
      const auto elsewhere = [&](const Member& replica) {
        return !replica.instance->host_name.empty() && !seen.contains(replica.instance->host_name);
      };
      while (const Member* heir = successor_of(picture, *primary, elsewhere)) {
        const std::string& machine = heir->instance->host_name;
        if (machines.on(machine) < machines.most()) return heir;
        seen.insert(machine);
        queue.push_back(machine);
      }
    }
  }
  return nullptr;
}

// Returns nullopt unless one list of chosen voters decides, and the machine of each voter is known.
std::optional<VoterPlacement> placement_of_chosen(const Picture& picture) {
  const auto has_chosen = [&](const Member& m) { return m.usable() && m.status->electorate.chosen; };
  const VoterGroups groups = voter_groups(picture);
  if (groups.size() != 1 || std::ranges::none_of(picture.members, has_chosen)) return std::nullopt;
  VoterPlacement out;
  for (const Member* voter : *groups.begin()) {
    if (voter == nullptr || voter->instance == nullptr || voter->instance->host_name.empty()) return std::nullopt;
    out.by_machine[voter->instance->host_name].push_back(voter);
    ++out.total;
  }
  return out;
}

}  // namespace

size_t VoterPlacement::on(const std::string& machine) const {
  const auto found = by_machine.find(machine);
  return found == by_machine.end() ? 0 : found->second.size();
}

size_t VoterPlacement::excess() const {
  size_t sum = 0;
  for (const auto& [machine, voters] : by_machine) sum += voters.size() - std::min(voters.size(), most());
  return sum;
}

std::optional<VoterPlacement> placement_of_voters(const Picture& picture) {
  VoterPlacement out;
  out.all_vote = picture.owned().size() < kFewestVoters;
  for (const Member& member : picture.members) {
    const bool stays = member.wanted && member.place.ordinal < picture.size;
    if (!(out.all_vote ? stays : picture.owns_slots(member.id))) continue;
    if (!member.instance || member.instance->host_name.empty()) return std::nullopt;
    out.by_machine[member.instance->host_name].push_back(&member);
    ++out.total;
  }
  if (out.total < kFewestVoters) return std::nullopt;
  return out;
}

bool nodes_spread_their_voters(const Picture& picture) {
  std::set<std::string_view> machines;
  for (const Member& member : picture.members) {
    const bool stays = member.wanted && member.place.ordinal < picture.size && member.instance != nullptr;
    if (stays && member.usable() && member.status->electorate.chosen) machines.insert(member.instance->host_name);
  }
  return machines.size() >= kFewestVoters;
}

std::optional<std::string> majority_on_one_machine(const Picture& picture) {
  const auto chosen = placement_of_chosen(picture);
  const auto placement = chosen ? chosen : placement_of_voters(picture);
  if (!placement || nodes_spread_their_voters(picture)) return std::nullopt;
  const bool by_list = chosen || placement->all_vote;
  for (const auto& [machine, voters] : placement->by_machine) {
    if (voters.size() <= placement->most()) continue;
    return fmt::format("{} of {} {} run on {}: if it fails, too few are left to elect {}", voters.size(),
                       placement->total, by_list ? "voting nodes" : "primaries", machine,
                       by_list ? "a replica" : "their replicas");
  }
  return std::nullopt;
}

bool is_at_peace(const Picture& picture, const Draft& draft) {
  if (!draft.steps.empty() || !picture.formed_before || picture.reshaping || not_formed(picture)) return false;
  if (is_replacing_volumes(draft) || !picture.memory.replacements.empty()) return false;
  if (std::ranges::any_of(picture.members, [&](const Member& member) { return has_stale_name(picture, member); }))
    return false;
  return is_rolled_out(picture);
}

void spread_primaries(const Picture& picture, Draft& draft) {
  const auto placement = placement_of_voters(picture);
  if (!placement || placement->all_vote || placement->excess() == 0) return;
  if (picture.memory.extra_replica || !is_at_peace(picture, draft)) return;
  for (const auto& [machine, primaries] : placement->by_machine) {
    if (primaries.size() <= placement->most()) continue;
    if (const Member* heir = last_heir(picture, *placement, machine)) {
      if (catching_up(picture, *heir)) return;
      return draft.add(Failover{heir->at(), FailoverMode::kGraceful, std::nullopt});
    }
  }
}

}  // namespace guccho::ops
