// Fewer replicas: places beyond the wanted number are emptied of roles, forgotten by everyone, and only then removed.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>

#include "operator/plan/behaviours.h"
#include "operator/plan/death.h"
#include "operator/plan/handover.h"
#include "operator/plan/incomplete.h"
#include "operator/plan/last_copies.h"
#include "operator/plan/voters.h"

namespace guccho::ops {
namespace {

const Member* successor_in(const Picture& picture, const Member& primary) {
  return successor_of(picture, primary, [](const Member&) { return true; });
}

bool keeps_a_replica(const Picture& picture, int shard) {
  const Member* primary = picture.primary_of(shard);
  return primary && (picture.size == 1 || successor_in(picture, *primary));
}

// A pod that never started has no process either.
bool has_no_process(const Picture& picture, const Member& member) {
  const bool never_started =
      std::holds_alternative<Pending>(member.instance->life) && (member.id.is_null() || death_of(picture, member.id));
  return std::holds_alternative<Gone>(member.instance->life) || never_started;
}

// A running voter cannot leave while the majority needs it, so an ended one of a lower place must not wait for its turn.
void forget_ended(const Picture& picture, const Member& leaving, Draft& draft) {
  if (leaving.id.is_null() || !has_no_process(picture, leaving) || !first_unheard(picture).empty()) return;
  if (picture.owns_slots(leaving.id) || !picture.followers(leaving.id).empty()) return;
  if (last_copy_at(picture, leaving, Ends::kFiles)) return;
  if (!keeps_a_replica(picture, leaving.place.shard) || !may_forget_now(picture, leaving, draft.steps)) return;
  for (const Member* viewer : picture.knowing(leaving.id)) draft.add(Forget{viewer->at(), leaving.id});
}

// One leaving place, the highest of its shard. Returns a reason when it must stay for now.
std::optional<Hold> retire(const Picture& picture, const Member& leaving, Draft& draft) {
  const auto block = [&](const char* name, const std::string& why) {
    return Hold{name, fmt::format("{} stays: {}", leaving.str(), why)};
  };
  const bool dead = has_no_process(picture, leaving);
  if (std::holds_alternative<Terminating>(leaving.instance->life)) return std::nullopt;  // on its way
  if (!leaving.answers() && !dead) {
    return block("NodeSilent", fmt::format("it does not answer ({})", describe(leaving.instance->life)));
  }
  if (const std::string silence = first_unheard(picture); !silence.empty()) return block("NodeSilent", silence);
  if (picture.owns_slots(leaving.id)) {
    // No other move is ordered before it hands its role over.
    if (picture.migrates(leaving.id) && !draft.in_stuck_move.contains(leaving.id)) return std::nullopt;
    const Member* heir = leaving.answers() ? successor_in(picture, leaving) : nullptr;
    if (!heir) return block("NoSyncedReplica", "it is the primary, and no replica that stays is in sync");
    heir = successor_of(picture, leaving, [&](const Member& member) { return !has_stale_name(picture, member); });
    if (heir && !catching_up(picture, *heir)) draft.add(Failover{heir->at(), FailoverMode::kGraceful, std::nullopt});
    return std::nullopt;
  }
  if (auto kept = last_copy_at(picture, leaving, Ends::kFiles)) return kept;
  if (!keeps_a_replica(picture, leaving.place.shard)) {
    return block("NoSyncedReplica", "no replica that stays is in sync");
  }
  if (const auto followers = picture.followers(leaving.id); !followers.empty()) {
    return block("StillFollowed", followers[0]->str() + " follows it");
  }
  if (auto viewers = picture.knowing(leaving.id); !viewers.empty() && !leaving.id.is_null()) {
    if (!may_forget_now(picture, leaving, draft.steps)) return std::nullopt;
    // After another voter's end, a voter refuses to forget this one. A candidate must then still know it too.
    std::ranges::stable_partition(viewers, [](const Member* viewer) {
      return std::ranges::count(viewer->status->electorate.voters, viewer->id) != 0;
    });
    for (const Member* viewer : viewers) draft.add(Forget{viewer->at(), leaving.id});
    return std::nullopt;  // removed once every node's view says that it is forgotten
  }
  draft.add(RemoveHighest{leaving.place, leaving.instance->incarnation});
  return std::nullopt;
}

// Storage of a removed place: deleted when the place is gone and no node knows its node any more. That of a shard is
// ours to judge only if the node that had it is remembered.
void release_left_storage(const Picture& picture, Draft& draft) {
  if (!picture.formed_before || !first_unheard(picture).empty()) return;
  // An owner that the status lacks may have run on such storage.
  const auto is_known = [&](const auto& owner) { return picture.by_id(owner.first) || picture.remembered(owner.first); };
  if (!std::ranges::all_of(picture.owned(), is_known)) return;
  for (const StorageInfo& storage : picture.observed.world.left_storage) {
    const InstanceId place = storage.place;
    const bool of_a_shard = place.shard >= picture.shards || picture.to_be_remade(place.shard);
    if (storage.state != StorageState::kPresent || (!of_a_shard && place.ordinal < picture.size_of(place.shard))) continue;
    bool known = false;
    bool remembered = false;
    for (const NodeSummary& node : picture.memory.nodes) {
      if (node.instance != place) continue;
      remembered = true;
      known = known || picture.owns_slots(node.id) || !picture.knowing(node.id).empty();
    }
    if (known || (of_a_shard && !remembered && place.ordinal < picture.size)) continue;
    draft.add(
        ReleaseStorage{storage.id, fmt::format("{} was removed, and every node has forgotten it", picture.words.place(place))});
  }
}

}  // namespace

void shrink_replicas(const Picture& picture, Draft& draft) {
  // The order that replaces a lost majority names the ended voters, so they must not be forgotten before it.
  if (!picture.formed_before || draft.majority_order_due) return;
  if (!picture.observed.world.complete) return;  // its places cannot be told: nothing irreversible
  std::map<int, const Member*> highest;
  for (const Member& member : picture.members) {
    const int shard = member.place.shard;
    if (member.instance && !member.wanted && shard < picture.shards && !picture.to_be_remade(shard)) {
      // Members ascend.
      if (const Member* lower = std::exchange(highest[shard], &member)) forget_ended(picture, *lower, draft);
    }
  }
  for (const auto& [shard, leaving] : highest) {
    if (auto hold = retire(picture, *leaving, draft); hold && !draft.scale_in_blocked) draft.scale_in_blocked = hold;
  }
  release_left_storage(picture, draft);
}

}  // namespace guccho::ops
