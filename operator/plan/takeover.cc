// Where fewer than three can vote nothing is decided by vote: only proof of a primary's death, from the world that runs
// it, lets a replica take over without one.
#include <fmt/format.h>

#include <algorithm>

#include "operator/plan/behaviours.h"
#include "operator/plan/death.h"

namespace guccho::ops {
namespace {

bool votes_decide(const Picture& picture, const NodeId& owner) {
  return std::ranges::any_of(picture.followers(owner),
                             [](const Member* follower) { return follower->status->electorate.can_decide; });
}

// Primaries vote, and so many of them certainly ended that those who are left are no majority.
bool voters_are_lost(const Picture& picture) {
  const auto ended = [&](const auto& owner) {
    return !picture.by_id(owner.first) && death_of(picture, owner.first).has_value();
  };
  const auto dead = static_cast<size_t>(std::ranges::count_if(picture.owned(), ended));
  return picture.owned().size() >= 3 && (picture.owned().size() - dead) * 2 <= picture.owned().size();
}

// A copy without keys counts only when no better one can appear: the primary is not back, and every node is heard. A
// replica without a data generation has no copy at all.
bool holds_a_copy(const Picture& picture, const Member& follower) {
  if (follower.status->keys > 0) return true;
  return follower.status->generation.value != 0 && !picture.by_id(follower.status->primary) &&
         first_unheard(picture).empty();
}

// The follower with the most data, of those that were in sync when their primary was last heard.
const Member* heir_of(const Picture& picture, const Death& death) {
  const Member* best = nullptr;
  for (const Member* follower : picture.followers(death.proof.node)) {
    const bool in_sync = was_in_sync(picture, *follower);
    if (!in_sync && !(death.data_gone && holds_a_copy(picture, *follower))) continue;
    // The primary is back, with files that hold at least as much.
    const Member* back = picture.by_id(death.proof.node);
    if (!in_sync && back && back->status->keys != 0 && back->status->offset >= follower->status->offset) continue;
    if (!follower->usable()) continue;
    if (!best || follower->status->offset > best->status->offset) best = follower;
  }
  return best;
}

}  // namespace

void take_over(const Picture& picture, Draft& draft) {
  if (!picture.observed.world.complete) return;
  for (const auto& [owner, slots] : picture.owned()) {
    const auto death = death_of(picture, owner);
    if (!death || picture.followers(owner).empty()) continue;
    const Member* heir = heir_of(picture, *death);
    if (votes_decide(picture, owner)) {
      if (!heir) continue;
      if (!voters_are_lost(picture)) {
        // A replica that has not been in sync does not stand by itself, since its primary may come back with more.
        if (!picture.by_id(owner) && !was_in_sync(picture, *heir) && first_unheard(picture).empty()) {
          draft.add(Failover{heir->at(), FailoverMode::kForce, death->proof});
        }
        continue;
      }
      draft.hold("VotersLost", fmt::format("{}, owner of slots {}, is dead, and too few primaries are left to elect {}: "
                                           "send it CLUSTER FAILOVER TAKEOVER",
                                           owner.view(), slots.str(), heir->str()));
    } else if (heir) {
      draft.add(Failover{heir->at(), FailoverMode::kTakeover, death->proof});
    } else {
      draft.hold("NoHeir", fmt::format("{}, owner of slots {}, is dead, and no replica of it was in sync", owner.view(),
                                       slots.str()));
    }
  }
}

}  // namespace guccho::ops
