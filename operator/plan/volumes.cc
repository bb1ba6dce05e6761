// The operator replaces volumes only after an edit that it has seen, and only if the data fits.
#include "operator/plan/volumes.h"

#include <fmt/format.h>

#include <algorithm>

#include "operator/model/render.h"
#include "operator/plan/foreign_claims.h"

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

// A larger size alone replaces nothing, so it confirms nothing either.
bool was_asked_for(const RedisCluster& cluster) {
  const std::optional<VolumeChange>& before = cluster.status.volumes;
  const StorageSpec& wanted = cluster.spec.persistence.storage;
  if (cluster.confirms_volume_change) return true;
  if (!before) return false;
  if (before->state != VolumeState::kCurrent && before->state != VolumeState::kUnconfirmed) return true;
  const bool is_edited = before->storage_class != wanted.storage_class || before->size.empty() != wanted.size.empty() ||
                         quantity_bytes(wanted.size) < quantity_bytes(before->size);
  return is_edited && cluster.spec.update_strategy != UpdateStrategy::kOnDelete;
}

// Only a volume that shrinks or is new is judged.
const Member* lacks_room_on_volume(const Picture& picture) {
  const PersistenceSpec& wanted = picture.desired.spec.persistence;
  const uint64_t room = quantity_bytes(wanted.storage.size);
  const auto found = std::ranges::find_if(picture.members, [&](const Member& member) {
    if (!is_outdated(member) || !member.answers() || wanted.mode == PersistenceMode::kNone) return false;
    const uint64_t present = member.instance->storage.size;
    return (present == 0 || present > room) && kVolumeBytesPerDataByte * member.status->used_memory > room;
  });
  return found == picture.members.end() ? nullptr : &*found;
}

// A StatefulSet that is made again may still have the template of an earlier spec. And first volumes are taken back
// only once the status has dropped the successor that had one.
bool is_finishing(const Picture& picture) {
  if (!replaces_volumes(picture.memory)) return false;
  const auto& revisions = picture.observed.world.revisions;
  const auto lacks_set = [&](const Member& member) {
    return member.instance && !revisions.contains(member.place.shard);
  };
  const auto was_successor = [&](const NodeSummary& node) { return node.instance.ordinal >= picture.size; };
  return std::ranges::contains(picture.memory.replacements, Replacement::Why::kVolume, &Replacement::why) ||
         std::ranges::any_of(picture.members, lacks_set) ||
         (picture.desired.spec.persistence.storage.size.empty() &&
          std::ranges::any_of(picture.memory.nodes, was_successor));
}

// The pod of a member without a volume would mount such a claim at its next start, and so would a successor.
bool has_claims_in_the_way(const Picture& picture, Draft& draft) {
  bool has_any = false;
  for (const InstanceId place : picture.observed.world.foreign_claims) {
    const bool is_needed =
        picture.at(place) != nullptr || (place.shard < picture.shards && place.ordinal == picture.size);
    has_any |= is_needed && is_claim_in_the_way(picture, place, draft);
  }
  return has_any;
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
  } else if (has_claims_in_the_way(picture, draft)) {
    state = VolumeState::kForeign;
  } else if (const Member* full = lacks_room_on_volume(picture)) {
    state = VolumeState::kTooSmall;
    draft.volumes_blocked =
        Hold{"CannotShrink", fmt::format("spec.persistence.storage.size: {} is less than twice the data of {}, so no "
                                         "volume is replaced",
                                         wanted.size, full->str())};
  }
  draft.volumes = VolumeChange{state, wanted.size, wanted.storage_class};
}

bool is_replacing_volumes(const Draft& draft) {
  return draft.volumes && draft.volumes->state == VolumeState::kReplacing;
}

bool awaits_first_volumes(const Picture& picture, const Draft& draft) {
  const bool is_asked = is_replacing_volumes(draft) || (draft.volumes && draft.volumes->state == VolumeState::kForeign);
  return is_asked && std::ranges::any_of(picture.members, [](const Member& member) {
           return is_outdated(member) && !member.instance->keeps_files;
         });
}

std::optional<Hold> volume_progress(const Picture& picture, const Draft& draft) {
  if (!is_replacing_volumes(draft) || draft.volumes_blocked) {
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
