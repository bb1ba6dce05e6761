// How far a new revision has come.
#pragma once

#include <string>
#include <vector>

#include "operator/plan/behaviours.h"

namespace guccho::ops {

class CanaryTrial;

struct Rollout {
  std::string revision;               // what every place shall run
  int total = 0;                      // places that stay and exist
  std::vector<const Member*> behind;  // of those: run another one, or a person asked for their restart
};
Rollout rollout_of(const Picture& picture);

// Whether the operator has no restart left to order.
bool is_rolled_out(const Picture& picture);

// The member has an instance.
bool runs_revision(const Member& member, const std::string& revision);
// A node that crashed in a pod of the new revision may crash again, and must not be all that its shard has by then.
bool crashed_lately(const Picture& picture, const Member& member);
// Why no node may be ended now, in words. `candidate` may be null, and need not be well itself.
std::optional<std::string> unrest_of(const Picture& picture, const Draft& draft, const Member* candidate);
// An earlier extra replica, or its storage, must be gone before this shard gets one.
bool extra_replica_leaves(const Picture& picture, int shard);
// The size that a shard has now, without a successor: a smaller one would be refused, a greater one is the part of
// ensure_places().
int present_size(const Picture& picture, int shard);
Restart restart_of(const Picture& picture, const Member& member, const std::string& revision, Restart::Why why);

// rollout_stuck.cc: nodes that cannot run by their revision get the wanted one out of turn. True if some do.
bool replace_stuck(const Picture& picture, const Rollout& rollout, const CanaryTrial& trial, Draft& draft);

// rollout_memory.cc: whether the data fits into nodes of the new revision. If not, the draft says why, or has the steps
// that shrink a cache, and no shard may be given that revision yet.
bool make_room_for(const Picture& picture, const Rollout& rollout, Draft& draft);

// rollout_resize.cc: nodes that lack only CPU or memory get them while they run. True while restarts wait for that.
bool resize_in_place(const Picture& picture, const Rollout& rollout, const CanaryTrial& trial, Draft& draft);
// Some node that is behind lacks only CPU or memory.
bool changes_resources(const Rollout& rollout);
// Why the first such node needs a restart all the same, as a sentence; empty: none does.
std::string obstacle_to_resize(const Picture& picture, const Rollout& rollout);

}  // namespace guccho::ops
