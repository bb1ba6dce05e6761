// Who votes, as the nodes report it.
#pragma once

#include <set>
#include <span>
#include <vector>

#include "operator/plan/picture.h"
#include "operator/plan/step.h"

namespace guccho::ops {

// A decision needs a majority of each of these groups. A silent voter is null.
using VoterGroups = std::set<std::vector<const Member*>>;

// Returns several groups under a joint list, and while the primaries hold different lists.
VoterGroups voter_groups(const Picture& picture);

// Whether a scale-in has made the cluster forget this running node. It hears of no newer list, and its vote reaches
// nobody.
bool is_left_behind(const Picture& picture, const Member& member);

// Whether a node that the cluster still knows follows this leaving one. A replica cannot forget its primary, so as the
// proposer it would never take that primary off the list.
bool has_known_follower(const Picture& picture, const Member& leaving);

// Whether another voter has ended while a scale-in made some nodes forget this one, so that there is no majority
// without it. Those nodes must meet it again.
bool is_vote_missed(const Picture& picture, const Member& leaving);

// Returns a node that a list of one or two voters is about to admit, or null. Until then the list cannot spare a voter.
const Member* awaited_voter(const Picture& picture);

// A forgotten voter stays on the list until a majority has dropped it. So voters are forgotten one at a time, and one
// more fault leaves a majority. `planned` has the earlier steps of the same plan.
bool may_forget_now(const Picture& picture, const Member& leaving, std::span<const Step> planned);

}  // namespace guccho::ops
