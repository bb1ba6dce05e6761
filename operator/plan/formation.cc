// Formation: every wanted place exists, and every slot gets an owner once all nodes know each other.
#include <fmt/format.h>

#include <algorithm>

#include "operator/plan/behaviours.h"
#include "operator/plan/canary.h"
#include "operator/plan/death.h"
#include "operator/plan/layout.h"

namespace guccho::ops {
namespace {

// The first pair of wanted members of which one does not know the other yet.
std::optional<std::string> unacquainted(const Picture& picture) {
  for (const Member& viewer : picture.members) {
    if (!viewer.wanted) continue;
    for (const Member& other : picture.members) {
      if (!other.wanted || other.place == viewer.place || picture.knows(viewer, other)) continue;
      return fmt::format("{} does not know {} yet", viewer.str(), other.str());
    }
  }
  return std::nullopt;
}

// The nodes are not asked at the same moment. A replica may have answered before it won an election, and its primary
// after it gave the slots up. The former primary then knows a newer epoch of the winner than the winner has reported.
std::optional<std::string> outdated_answer(const Picture& picture) {
  for (const Member& owner : picture.members) {
    if (!owner.answers()) continue;
    for (const Member* viewer : picture.knowing(owner.id)) {
      const PeerView* seen = picture.seen_by(*viewer, owner);
      if (seen == nullptr || seen->config_epoch <= owner.status->config_epoch) continue;
      SlotSet claimed = SlotSet::of(seen->slots);
      claimed &= picture.unowned();
      if (claimed.empty()) continue;
      return fmt::format("{} sees {} as the owner of slots {}, which {} has not confirmed yet", viewer->str(),
                         owner.str(), claimed.str(), owner.str());
    }
  }
  return std::nullopt;
}

// Who takes a shard's unowned slots: its primary, or in a new shard the node in place 0.
const Member* taker_of(const Picture& picture, int shard) {
  if (const Member* primary = picture.primary_of(shard)) return primary->usable() ? primary : nullptr;
  for (const Member& member : picture.members) {
    if (member.place.shard == shard && member.usable() && member.status->role == Role::kPrimary) return &member;
  }
  return nullptr;
}

}  // namespace

void ensure_places(const Picture& picture, Draft& draft) {
  if (!picture.observed.world.complete) return;  // a place that is not listed may still exist
  const auto& given = picture.observed.world.revisions;
  for (int shard = 0; shard < picture.shards; ++shard) {
    // A successor whose place the spec now wants becomes a pod of the StatefulSet.
    const int size = picture.size + (picture.memory.extra_replica == shard ? 1 : 0);
    const bool missing = std::ranges::any_of(picture.members_of(shard), [size](const Member& member) {
      return member.wanted && member.place.ordinal < size && (member.instance == nullptr || member.instance->is_successor);
    });
    // A newcomer runs what its shard runs; the rollout brings another revision to all of them in turn.
    const auto present = given.find(shard);
    const Replacement* replacement = replacement_in(picture.memory.replacements, shard);
    const Member* successor = picture.at({shard, picture.size});
    if (missing) {
      const std::string revision = present == given.end() ? CanaryTrial(picture).revision_for(shard) : present->second;
      draft.add(EnsureShard{shard, size, revision});
    } else if (successor != nullptr && successor->instance == nullptr && present != given.end()) {
      draft.add(StartSuccessor{successor->place, replacement != nullptr ? replacement->place : InstanceId{shard, 0}});
    }
  }
}

void assign_slots(const Picture& picture, Draft& draft) {
  const SlotSet unowned = picture.unowned();
  if (unowned.empty()) return;
  // A silent node may own what the others show as free, so silence anywhere is a reason to wait.
  if (const std::string silence = first_unheard(picture); !silence.empty()) return draft.hold("NodeSilent", silence);
  if (const auto reason = unacquainted(picture)) return draft.hold("NotAcquainted", *reason);
  if (const auto reason = outdated_answer(picture)) return draft.hold("ViewsDiffer", *reason);
  const std::vector<SlotSet> shares = divide_free(unowned, picture.slots_of_shards());
  for (int shard = 0; shard < picture.shards; ++shard) {
    const SlotSet& free = shares[static_cast<size_t>(shard)];
    if (free.empty()) continue;
    const Member* taker = taker_of(picture, shard);
    if (!taker) {
      draft.hold("NoPrimary", fmt::format("no node of shard {} can take slots {}", shard, free.str()));
      continue;
    }
    const ConfigEpoch epoch(taker->status->config_epoch.value == 0 ? static_cast<uint64_t>(shard) + 1 : 0);
    draft.add(AssignSlots{taker->at(), free.ranges(), epoch});
    if (picture.formed_before) {
      const Hold what{"SlotsWithoutOwner", fmt::format("nobody held slots {} any more; {} took them without data",
                                                       free.str(), taker->str())};
      draft.losses.push_back({shard, what, taker->status->keys});
      draft.data_lost =
          Hold{what.name, fmt::format("nobody held slots {} any more; empty nodes took them", unowned.str())};
    }
  }
}

}  // namespace guccho::ops
