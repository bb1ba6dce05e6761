// Functions and constants about a voter list that need no other state.
#pragma once

#include <cstdint>
#include <vector>

#include "node/cluster/common/node.h"

namespace guccho::cluster {

// With fewer voters, the loss of one leaves no majority.
inline constexpr size_t kMinVoters = 3;
// A node starts the first voter list only after the slot owners have been unchanged for this long. In a new cluster,
// several nodes become primaries at the same time, and each of them would otherwise start its own list.
inline constexpr Millis kFoundingDelay{2000};
// After two clusters were joined, this node forgets the other cluster's list once no peer has sent it for this long.
inline constexpr Millis kRivalForgotten{10000};

bool is_on_list(const bus::VoterList& list, const NodeId& id);
// Returns false for a list of fewer than three voters, which elects nobody.
bool decides_by_vote(const bus::VoterList& list);
void add_voter(bus::VoterList& list, const NodeId& id);

// True if `to` is a safe next version of `from`. These changes are safe because the old and new majorities overlap:
// - One voter is added or removed.
// - The voting rule changes, but the voters stay the same.
// - A joint list begins or ends. Under a joint list, both the listed nodes and the slot owners vote.
// A list with a single voter may also add many voters at once, because such a list elects nobody.
// `slot_owners` must be sorted.
bool is_one_change(const bus::VoterList& from, const bus::VoterList& to, const std::vector<NodeId>& slot_owners);

// Returns the tag that identifies a list in message headers. It consists of the list's version and the first 32 bits of
// the ID of the node that started the list (its founder). The tag 0 means that a node has no list.
uint64_t electorate_tag(const bus::VoterList& list);
// Returns a hash that tells two lists with the same tag apart. It is never 0.
uint32_t electorate_digest(const bus::VoterList& list);
// True if the two tags name versions of the same list, that is, lists started by the same node (the founder).
bool same_founder(uint64_t tag, uint64_t other_tag);

inline bool holds_version_of(const Node& node, const bus::VoterList& list) {
  return node.own.electorate_tag != 0 && same_founder(node.own.electorate_tag, electorate_tag(list));
}

}  // namespace guccho::cluster
