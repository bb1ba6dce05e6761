// Graceful hand-overs: no acknowledged write is lost by them, and clients wait instead of seeing an error.
#include "operator/plan/handover.h"

#include <fmt/format.h>

#include "operator/plan/behaviours.h"

namespace guccho::ops {

const Member* successor_of(const Picture& picture, const Member& primary,
                           const std::function<bool(const Member&)>& may) {
  const Member* best = nullptr;
  for (const Member* follower : picture.followers(primary.id)) {
    if (!follower->wanted || follower->place.shard != primary.place.shard || !follower->usable()) continue;
    if (!follower->status->in_sync || !follower->instance || follower->instance->evicting || !may(*follower)) continue;
    if (std::holds_alternative<Terminating>(follower->instance->life)) continue;
    // It would hand the role back.
    if (!follower->status->persistence_error.empty() && primary.usable() && primary.status->persistence_error.empty())
      continue;
    if (!best || follower->status->offset > best->status->offset) best = follower;
  }
  return best;
}

void leave_evicted(const Picture& picture, Draft& draft) {
  for (const Member& member : picture.members) {
    if (!member.instance || !member.instance->evicting || !member.usable() || !picture.owns_slots(member.id)) continue;
    if (member.status->awaiting_data) continue;  // it has nothing to hand over
    if (const Member* heir = successor_of(picture, member, [](const Member&) { return true; })) {
      draft.add(Failover{heir->at(), FailoverMode::kGraceful, std::nullopt});
    } else {
      draft.hold("NoSyncedReplica",
                 fmt::format("{} is to be taken away and is a primary, and no replica in sync stays", member.str()));
    }
  }
}

}  // namespace guccho::ops
