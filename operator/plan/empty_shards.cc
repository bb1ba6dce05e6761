// Shards without slots that are not asked for: every node forgets their nodes, then their places go. From the highest,
// and only when everyone answered: a silent node could know that they are needed.
#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "operator/plan/behaviours.h"
#include "operator/plan/death.h"
#include "operator/plan/last_copies.h"
#include "operator/plan/voters.h"

namespace guccho::ops {
namespace {

// A node of an emptied shard may have come to follow another shard's primary, and be all that one has.
bool is_only_replica(const Picture& picture, const Member& member) {
  const NodeId& primary = member.status->primary;
  if (picture.size == 1 || !picture.owns_slots(primary)) return false;
  return std::ranges::none_of(picture.followers(primary), [&](const Member* other) {
    return other->place.shard != member.place.shard && other->usable() && other->status->in_sync;
  });
}

// Why this node's place cannot be given up.
std::optional<Hold> still_needed(const Picture& picture, const Member& member) {
  if (picture.owns_slots(member.id)) return Hold{"OwnsSlots", member.str() + " owns slots"};
  for (const Member& viewer : picture.members) {
    const PeerView* peer = picture.seen_by(viewer, member);
    if (peer && !peer->slots.empty()) {
      return Hold{"ViewsDiffer", fmt::format("{} sees slots at {}", viewer.str(), member.str())};
    }
  }
  if (picture.migrates(member.id)) return Hold{"SlotsMove", fmt::format("a migration of {} runs", member.str())};
  if (auto kept = last_copy_at(picture, member, Ends::kFiles)) return kept;
  if (member.answers()) {
    const NodeStatus& status = *member.status;
    if (!status.importing.empty()) return Hold{"SlotsMove", fmt::format("slots are open towards {}", member.str())};
    if (status.role == Role::kReplica) {  // what it holds is its primary's
      if (!is_only_replica(picture, member)) return std::nullopt;
      return Hold{"NoSyncedReplica", fmt::format("{} follows {}, which has no other replica in sync", member.str(),
                                                 picture.words.node(status.primary))};
    }
    return std::nullopt;
  }
  // It ended, or never ran. Keys may lie on its storage if it was a primary.
  const NodeSummary* before = picture.remembered(member.id);
  const bool kept = picture.desired.spec.persistence.mode != PersistenceMode::kNone;
  if (!before || before->role == Role::kReplica || !kept) return std::nullopt;
  return Hold{"NodeSilent", fmt::format("{} ended before it said that it holds no keys", member.str())};
}

// The nodes that must forget this one. A replica cannot forget its primary. The nodes of the same shard go too, and
// their old voter list may make them refuse.
std::vector<const Member*> to_forget(const Picture& picture, const Member& leaving) {
  std::vector<const Member*> out = picture.knowing(leaving.id);
  std::erase_if(out, [&](const Member* viewer) {
    const bool follows_it = viewer->status->role == Role::kReplica && viewer->status->primary == leaving.id;
    return follows_it || viewer->place.shard == leaving.place.shard;
  });
  return out;
}

// Whether a node outside the shard follows this one, or knows of a node that does.
bool is_followed(const Picture& picture, const Member& leaving) {
  if (has_known_follower(picture, leaving)) return true;
  if (picture.seen_following(leaving.id) == nullptr) return false;
  return std::ranges::any_of(picture.members, [&](const Member& viewer) {
    if (!viewer.answers() || viewer.place.shard == leaving.place.shard) return false;
    return viewer.status->primary == leaving.id ||
           std::ranges::count(viewer.status->peers.entries(), leaving.id, &PeerView::primary) != 0;
  });
}

// Returns a reason when the shard must stay for now.
std::optional<Hold> give_up(const Picture& picture, int shard, bool highest, Draft& draft) {
  std::vector<const Member*> leaving;
  for (const Member& member : picture.members) {
    if (member.place.shard != shard || !member.instance) continue;
    if (std::holds_alternative<Terminating>(member.instance->life)) return std::nullopt;  // on its way
    leaving.push_back(&member);
  }
  if (std::string silence = first_unheard(picture); !silence.empty()) return Hold{"NodeSilent", std::move(silence)};
  for (const Member* member : leaving) {
    if (auto hold = still_needed(picture, *member)) return hold;
  }
  bool known = false;
  for (const Member* member : leaving) {
    const auto viewers = member->id.is_null() ? std::vector<const Member*>() : to_forget(picture, *member);
    known = known || !viewers.empty();
    // A replica of a forgotten node would never find another primary.
    if (is_followed(picture, *member)) continue;
    if (draft.majority_order_due || !may_forget_now(picture, *member, draft.steps)) continue;
    for (const Member* viewer : viewers) draft.add(Forget{viewer->at(), member->id, std::nullopt});
  }
  if (known) return std::nullopt;
  if (highest) {
    draft.add(RemoveShard{shard});
  } else {
    draft.add(RemoveHighest{leaving.back()->place, leaving.back()->instance->incarnation});
  }
  return std::nullopt;
}

}  // namespace

void remove_empty_shards(const Picture& picture, Draft& draft) {
  if (!picture.formed_before || !picture.observed.world.complete || !picture.unowned().empty()) return;
  int highest = -1;
  std::set<int> shards;
  for (const Member& member : picture.members) {
    if (!member.instance) continue;
    highest = std::max(highest, member.place.shard);
    if (picture.to_be_remade(member.place.shard)) shards.insert(member.place.shard);
  }
  if (highest >= picture.shards) shards.insert(highest);
  for (const int shard : shards) {
    const auto hold = give_up(picture, shard, shard == highest, draft);
    if (!draft.scaling) {
      draft.scaling = Hold{"ScalingIn", fmt::format("shard {} has no slots and is being removed", shard)};
    }
    if (hold && !draft.scale_in_blocked) {
      draft.scale_in_blocked = Hold{hold->name, fmt::format("shard {} stays: {}", shard, hold->message)};
    }
  }
}

}  // namespace guccho::ops
