// Chooses the voters. The result depends only on the nominees, so all proposers aim at the same list.
#include "node/cluster/voters/voter_choice.h"

#include <algorithm>
#include <map>
#include <tuple>
#include <utility>

#include "node/cluster/voters/voter_list.h"

namespace guccho::cluster {
namespace {

using Seats = std::map<std::string_view, size_t>;

std::string_view place_of(const Nominee& nominee, FailureDomain domain) {
  if (domain == FailureDomain::kNode) return nominee.id.view();
  return domain == FailureDomain::kZone ? nominee.zone : nominee.machine;
}

// Returns the size of the longest possible list: an odd number of voters, of which no zone has half or more. `domain`
// can apply that limit to machines or nodes instead. Returns 0 if there is no such list.
size_t longest_list(const std::vector<const Nominee*>& nominees, FailureDomain domain) {
  Seats offered;
  for (const Nominee* nominee : nominees) ++offered[place_of(*nominee, domain)];
  for (size_t size = kMaxChosenVoters; size >= kMinVoters; size -= 2) {
    size_t seats = 0;
    for (const auto& [place, count] : offered) seats += std::min(count, size / 2);
    if (seats >= size) return size;
  }
  return 0;
}

// Picks the voters one by one. The zones take turns, so a zone keeps its share of the voters even while it is down. The
// first tie-break prefers a reachable node to an unreachable one. The second prefers a primary to a replica, so that
// the primaries can keep a majority without their replicas.
std::vector<NodeId> fill_seats(std::vector<const Nominee*> nominees, FailureDomain domain) {
  const size_t size = longest_list(nominees, domain);
  Seats by_place;
  Seats by_machine;
  const auto rank = [&](const Nominee* n) {
    const size_t taken = by_place[place_of(*n, domain)];
    return std::tuple(taken >= size / 2, domain == FailureDomain::kZone ? taken : 0, n->is_away, !n->is_primary,
                      by_machine[n->machine], n->id.view());
  };
  std::vector<NodeId> voters;
  while (voters.size() < size) {
    const auto best = std::ranges::min_element(nominees, {}, rank);
    ++by_place[place_of(**best, domain)];
    ++by_machine[(*best)->machine];
    voters.push_back((*best)->id);
    nominees.erase(best);
  }
  std::ranges::sort(voters);
  return voters;
}

}  // namespace

VoterChoice choose_voters(std::span<const Nominee> nominees) {
  for (const FailureDomain domain : {FailureDomain::kZone, FailureDomain::kMachine, FailureDomain::kNode}) {
    for (const bool keeps_absent : {false, true}) {
      std::vector<const Nominee*> fit;
      for (const Nominee& nominee : nominees) {
        if (!place_of(nominee, domain).empty() && (keeps_absent || !nominee.is_away)) fit.push_back(&nominee);
      }
      if (auto voters = fill_seats(std::move(fit), domain); !voters.empty()) return {std::move(voters), domain};
    }
  }
  return {};
}

}  // namespace guccho::cluster
