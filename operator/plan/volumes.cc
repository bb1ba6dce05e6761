// A claim is named after its pod, so the old and the new volume of a place cannot coexist. An extra replica therefore
// gets the first new volume of each shard. It shows that the class works, and keeps the number of copies up.
#include "operator/plan/volumes.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "operator/model/render.h"
#include "operator/plan/handover.h"
#include "operator/plan/incomplete.h"
#include "operator/plan/rollout.h"

namespace guccho::ops {
namespace {

using VolumeState = VolumeChange::State;

// The old and the new files coexist during a save, a rewrite or a full sync.
constexpr uint64_t kVolumeBytesPerDataByte = 2;

bool is_outdated(const Member& member) {
  return member.wanted && member.instance != nullptr && member.instance->has_outdated_volume;
}

bool is_extra(const Picture& picture, const Member& member) {
  return member.place.ordinal >= picture.size;
}

bool has_whole_copy(const Picture& picture, const Member& member) {
  if (!member.usable() || !member.status->persistence_error.empty()) return false;
  return member.status->role == Role::kReplica ? member.status->in_sync
                                               : picture.owns_slots(member.id) && !member.status->awaiting_data;
}

bool is_replacing(const Draft& draft) {
  return draft.volumes && draft.volumes->state == VolumeState::kReplacing;
}

uint64_t bytes_of_volume(const std::string& size) {
  return static_cast<uint64_t>(quantity_millis(size) / 1000);
}

// A larger size alone replaces nothing, so it confirms nothing either.
bool was_asked_for(const RedisCluster& cluster) {
  const std::optional<VolumeChange>& before = cluster.status.volumes;
  const StorageSpec& wanted = cluster.spec.persistence.storage;
  if (cluster.confirms_volume_change) return true;
  if (!before) return false;
  if (before->state == VolumeState::kReplacing || before->state == VolumeState::kTooSmall) return true;
  const bool is_edited = before->storage_class != wanted.storage_class || before->size.empty() != wanted.size.empty() ||
                         bytes_of_volume(wanted.size) < bytes_of_volume(before->size);
  return is_edited && cluster.spec.update_strategy != UpdateStrategy::kOnDelete;
}

// Only a volume that shrinks or is new is judged.
const Member* lacks_room_on_volume(const Picture& picture) {
  const PersistenceSpec& wanted = picture.desired.spec.persistence;
  const uint64_t room = bytes_of_volume(wanted.storage.size);
  const auto found = std::ranges::find_if(picture.members, [&](const Member& member) {
    if (!is_outdated(member) || !member.answers() || wanted.mode == PersistenceMode::kNone) return false;
    const uint64_t present = member.instance->storage.size;
    return (present == 0 || present > room) && kVolumeBytesPerDataByte * member.status->used_memory > room;
  });
  return found == picture.members.end() ? nullptr : &*found;
}

// A StatefulSet that is made again may still have the template of an earlier spec.
bool is_finishing(const Picture& picture) {
  if (!replaces_volumes(picture.memory)) return false;
  const auto& revisions = picture.observed.world.revisions;
  return picture.memory.extra_replica || std::ranges::any_of(picture.members, [&](const Member& member) {
           return member.instance != nullptr && !revisions.contains(member.place.shard);
         });
}

// The shard with the extra replica comes first. There a replica that lacks a whole copy is first, and the primary last.
const Member* next_outdated(const Picture& picture) {
  const auto rank = [&](const Member& member) {
    return std::tuple(picture.memory.extra_replica != member.place.shard, member.place.shard,
                      picture.owns_slots(member.id), has_whole_copy(picture, member));
  };
  const Member* next = nullptr;
  for (const Member& member : picture.members) {
    if (is_outdated(member) && !is_extra(picture, member) && (next == nullptr || rank(member) < rank(*next)))
      next = &member;
  }
  return next;
}

// Returns what the shard's other nodes lack before this one may give up its role or its volume; empty: nothing.
std::string missing_copy_beside(const Picture& picture, const Member& member) {
  for (const Member& other : picture.members) {
    if (other.place.shard != member.place.shard || !other.wanted || &other == &member) continue;
    if (!has_whole_copy(picture, other)) return other.str() + " has no whole copy on its volume yet";
    if (auto why = catching_up(picture, other)) return *why;
    if (is_extra(picture, other) && is_outdated(other) && has_whole_copy(picture, member))
      return other.str() + " has an outdated volume itself";
  }
  return "";
}

// These three return what the change waits for; empty: a step is planned.

std::string hand_role_over(const Picture& picture, const Member& primary, Draft& draft) {
  // The extra replica leaves again, so it takes the role only in a shard without replicas.
  const Member* heir = successor_of(picture, primary, [&](const Member& member) {
    return !is_outdated(member) && (picture.size == 1 || !is_extra(picture, member));
  });
  if (heir == nullptr) return "no replica can take the role of " + primary.str();
  if (has_stale_name(picture, *heir)) return "DNS caches may still have the old address of " + heir->str();
  draft.add(Failover{heir->at(), FailoverMode::kGraceful, std::nullopt, primary.place});
  return "";
}

std::string renew_volume(const Picture& picture, const Member& member, Draft& draft) {
  const bool is_ailing = !has_whole_copy(picture, member) && member.usable() && member.status->role == Role::kReplica;
  if (auto why = unrest_of(picture, draft, is_ailing ? &member : nullptr)) return *why;
  if (std::string why = missing_copy_beside(picture, member); !why.empty()) return why;
  if (picture.owns_slots(member.id)) return hand_role_over(picture, member, draft);
  if (std::string keys = keys_set_aside_at(picture, member); !keys.empty()) {
    draft.volumes_blocked = Hold{"KeysSetAside", keys};
    return keys;
  }
  draft.add(ReplaceVolume{member.at(), member.instance->incarnation, member.instance->volume});
  return "";
}

std::string advance_volumes(const Picture& picture, const Member& next, Draft& draft) {
  const World& world = picture.observed.world;
  const int shard = next.place.shard;
  const bool moves_pod = draft.pod_move && !draft.pod_move->over;
  if (!picture.formed_before || picture.reshaping || moves_pod || !draft.steps.empty() ||
      !rollout_of(picture).behind.empty())
    return "other changes come first";
  if (world.outdated_claim_templates.contains(shard) || !world.revisions.contains(shard))
    return fmt::format("the StatefulSet of shard {} is made again", shard);
  if (draft.extra_replica == shard) return renew_volume(picture, next, draft);
  if (extra_replica_leaves(picture, shard)) return "a replica that is no longer needed leaves first";
  if (auto why = unrest_of(picture, draft, has_whole_copy(picture, next) ? nullptr : &next)) return *why;
  draft.extra_replica = shard;
  return fmt::format("shard {} gets a replica on a new volume", shard);
}

}  // namespace

void judge_volumes(const Picture& picture, Draft& draft) {
  const World& world = picture.observed.world;
  const RedisCluster& cluster = picture.desired;
  draft.volumes = picture.memory.volumes;
  if (!world.has_pods || !world.complete) return;
  const StorageSpec& wanted = cluster.spec.persistence.storage;
  VolumeState state = VolumeState::kReplacing;
  if (world.outdated_claim_templates.empty() && std::ranges::none_of(picture.members, is_outdated)) {
    if (!is_finishing(picture)) state = VolumeState::kCurrent;
  } else if (!was_asked_for(cluster)) {
    state = VolumeState::kUnconfirmed;
    draft.volumes_blocked =
        Hold{"NotConfirmed", fmt::format("the volumes differ from spec.persistence.storage. Correct the spec, or have "
                                         "them replaced: kubectl -n {} annotate rdc/{} guccho.io/replace-volumes=true",
                                         cluster.key.namespace_name, cluster.key.name)};
  } else if (const Member* full = lacks_room_on_volume(picture)) {
    state = VolumeState::kTooSmall;
    draft.volumes_blocked =
        Hold{"CannotShrink", fmt::format("spec.persistence.storage.size: {} is less than twice the data of {}, so no "
                                         "volume is replaced",
                                         wanted.size, full->str())};
  }
  draft.volumes = VolumeChange{state, wanted.size, wanted.storage_class};
}

bool volumes_need_extra_replica(const Picture& picture, const Draft& draft) {
  if (!is_replacing(draft) || !draft.extra_replica) return false;
  const Member* extra = picture.at({*draft.extra_replica, picture.size});
  return extra != nullptr && std::ranges::any_of(picture.members, [&](const Member& member) {
           if (member.place.shard != extra->place.shard || is_extra(picture, member) || !member.wanted) return false;
           return (is_outdated(member) && !is_outdated(*extra)) ||
                  (!has_whole_copy(picture, member) && has_whole_copy(picture, *extra));
         });
}

void replace_volumes(const Picture& picture, Draft& draft) {
  if (!is_replacing(draft) || !picture.observed.world.complete) return;
  if (const Member* next = next_outdated(picture)) draft.volumes_wait = advance_volumes(picture, *next, draft);
}

std::optional<Hold> volume_progress(const Picture& picture, const Draft& draft) {
  if (!is_replacing(draft) || draft.volumes_blocked) {
    const std::string& growing = picture.observed.world.growing_volume;
    return growing.empty() ? std::nullopt : std::optional(Hold{"GrowingVolumes", growing});
  }
  const int total = picture.shards * picture.size;
  const auto left = std::ranges::count_if(
      picture.members, [&](const Member& member) { return is_outdated(member) && !is_extra(picture, member); });
  return Hold{"ReplacingVolumes", fmt::format("{} of {} volumes are as the spec says{}{}", total - left, total,
                                              draft.volumes_wait.empty() ? "" : ": ", draft.volumes_wait)};
}

}  // namespace guccho::ops
