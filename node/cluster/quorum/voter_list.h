// Facts about a voter list that need no other state.
#pragma once

#include <cstdint>
#include <vector>

#include "node/bus/message.h"

namespace guccho::cluster {

// Below this number of voters the loss of one leaves no majority.
inline constexpr size_t kMinVoters = 3;
// All slots must have had their owners for this long before a list is founded: at formation several nodes become
// primaries at the same time and each would found one.
inline constexpr Millis kFoundingDelay{2000};
// A rival list that nobody has shown for this long has gone, with the cluster that had it.
inline constexpr Millis kRivalForgotten{10000};

bool is_on_list(const bus::VoterList& list, const NodeId& id);
// Can anything be decided by votes of this list?
bool decides_by_vote(const bus::VoterList& list);
void add_voter(bus::VoterList& list, const NodeId& id);

// Is `to` a permitted successor of `from`? One voter more or less, any more than a single one, or a change between the
// list and the slot-owning primaries that changes no voter or passes through a joint list.
// `slot_owners` are the slot-owning primaries as the judge sees them, ascending.
bool is_one_change(const bus::VoterList& from, const bus::VoterList& to, const std::vector<NodeId>& slot_owners);

// Names a list in message headers: the version's low 32 bits, then the founder's first 32. A candidate and a voter must
// show the same. 0: no list.
uint64_t electorate_tag(const bus::VoterList& list);
// Of all that the list says, so that no two lists are taken for one; never 0.
uint32_t electorate_digest(const bus::VoterList& list);
// Were both lists founded by the same node? Then one is a later version of the other. A tag of 0 is no list.
bool same_founder(uint64_t tag, uint64_t other_tag);

}  // namespace guccho::cluster
