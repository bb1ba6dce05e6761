// Functions and constants about a voter list that need no other state.
#pragma once

#include <cstdint>
#include <vector>

#include "node/cluster/common/node.h"

namespace guccho::cluster {

// With fewer voters, the loss of one leaves no majority.
inline constexpr size_t kMinVoters = 3;
// The first list is founded only after no slot has changed its owner for this long. In a new cluster, several nodes
// become primaries at the same time, and each of them would otherwise found its own list.
inline constexpr Millis kFoundingDelay{2000};
// The list of another founder counts as gone if no peer has shown it for this long.
inline constexpr Millis kRivalForgotten{10000};

bool is_on_list(const bus::VoterList& list, const NodeId& id);
// Returns false for a list of fewer than three voters, which elects nobody.
bool decides_by_vote(const bus::VoterList& list);
void add_voter(bus::VoterList& list, const NodeId& id);

// True if `to` is a safe next version of `from`, so that their majorities always overlap. The safe changes are:
// - one voter is added or removed;
// - a sole voter adds any number of others;
// - the voting rule changes, and either the voters stay the same or one of the two lists is joint.
// `slot_owners` must be sorted.
bool is_one_change(const bus::VoterList& from, const bus::VoterList& to, const std::vector<NodeId>& slot_owners);

// Returns the tag that identifies a list in message headers: its version and the first 32 bits of its founder's ID. The
// tag 0 means that a node has no list.
uint64_t electorate_tag(const bus::VoterList& list);
// Returns a hash that tells two lists with the same tag apart. It is never 0.
uint32_t electorate_digest(const bus::VoterList& list);
// True if the two tags have the same founder, which makes their lists versions of one list.
bool same_founder(uint64_t tag, uint64_t other_tag);

inline bool holds_version_of(const Node& node, const bus::VoterList& list) {
  return node.own.electorate_tag != 0 && same_founder(node.own.electorate_tag, electorate_tag(list));
}

}  // namespace guccho::cluster
