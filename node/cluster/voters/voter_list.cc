// Computes the tag and the digest of a voter list, and checks which changes of a list are safe.
#include "node/cluster/voters/voter_list.h"

#include <algorithm>
#include <iterator>

namespace guccho::cluster {

bool is_on_list(const bus::VoterList& list, const NodeId& id) {
  return std::binary_search(list.voters.begin(), list.voters.end(), id);
}

bool decides_by_vote(const bus::VoterList& list) {
  return list.primaries || list.voters.size() >= kMinVoters;
}

uint64_t electorate_tag(const bus::VoterList& list) {
  if (list.version == 0) return 0;
  uint64_t founder = 0;
  for (const char digit : list.founder.view().substr(0, 8)) {
    founder = founder * 16 + static_cast<uint64_t>(digit <= '9' ? digit - '0' : digit - 'a' + 10);
  }
  return list.version << 32 | founder;
}

// FNV-1a.
uint32_t electorate_digest(const bus::VoterList& list) {
  uint32_t digest = 2166136261U;
  const auto add = [&digest](std::string_view text) {
    for (const char c : text) digest = (digest ^ static_cast<uint8_t>(c)) * 16777619U;
  };
  add(list.founder.view());
  add(list.primaries ? "primaries" : "list");
  if (list.joint) add("joint");
  for (const NodeId& id : list.voters) add(id.view());
  return std::max(digest, 1U);
}

bool same_founder(uint64_t tag, uint64_t other_tag) {
  return static_cast<uint32_t>(tag) == static_cast<uint32_t>(other_tag);
}

bool is_one_change(const bus::VoterList& from, const bus::VoterList& to, const std::vector<NodeId>& slot_owners) {
  if (to.version != from.version + 1 || to.founder != from.founder || to.voters.empty()) return false;
  if (from.joint) return !to.joint && to.voters == from.voters;
  if (to.joint) return from.primaries || to.voters == from.voters;
  // A switch between voting by slot owners and voting by list must keep the same set of voters.
  if (from.primaries) return !to.primaries && to.voters == slot_owners;
  if (to.primaries) return to.voters == from.voters;
  if (from.voters.size() == 1 &&
      std::includes(to.voters.begin(), to.voters.end(), from.voters.begin(), from.voters.end())) {
    return to.voters.size() > 1 && to.voters.size() <= bus::kMaxVoters;
  }
  std::vector<NodeId> difference;
  std::set_symmetric_difference(from.voters.begin(), from.voters.end(), to.voters.begin(), to.voters.end(),
                                std::back_inserter(difference));
  return difference.size() == 1 || (difference.empty() && to.chosen != from.chosen);
}

void add_voter(bus::VoterList& list, const NodeId& id) {
  list.voters.insert(std::ranges::lower_bound(list.voters, id), id);
}

}  // namespace guccho::cluster
