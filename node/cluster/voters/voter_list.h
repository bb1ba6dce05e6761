// Facts about a voter list that need no other state.
#pragma once

#include <cstdint>
#include <vector>

#include "node/cluster/common/node.h"

namespace guccho::cluster {

// With fewer voters, the loss of one leaves no majority.
inline constexpr size_t kMinVoters = 3;
// A list is founded only after no slot has changed its owner for this long. In a new cluster, several nodes become
// primaries at the same time, and each would found one.
inline constexpr Millis kFoundingDelay{2000};
// A rival list counts as gone if no peer has shown it for this long.
inline constexpr Millis kRivalForgotten{10000};

bool is_on_list(const bus::VoterList& list, const NodeId& id);
// Returns false for a list of fewer than three voters, which elects nobody.
bool decides_by_vote(const bus::VoterList& list);
void add_voter(bus::VoterList& list, const NodeId& id);

// Returns true if each majority of `to` meets each majority of `from`. That holds if one voter comes or goes, if a
// single voter adds others, and if the rule changes while the voters stay or the list is joint. `slot_owners` ascend.
bool is_one_change(const bus::VoterList& from, const bus::VoterList& to, const std::vector<NodeId>& slot_owners);

// Names a list in message headers by its version and the first 32 bits of its founder. No list has the tag 0.
uint64_t electorate_tag(const bus::VoterList& list);
// Tells two lists with the same tag apart. It is never 0.
uint32_t electorate_digest(const bus::VoterList& list);
// Lists of the same founder are versions of each other.
bool same_founder(uint64_t tag, uint64_t other_tag);

inline bool holds_version_of(const Node& node, const bus::VoterList& list) {
  return node.own.electorate_tag != 0 && same_founder(node.own.electorate_tag, electorate_tag(list));
}

}  // namespace guccho::cluster
