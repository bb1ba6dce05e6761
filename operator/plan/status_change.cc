// Whether a change is stalled: the spec does not come into force until a person acts.
#include <algorithm>
#include <array>

#include "operator/model/conditions.h"
#include "operator/plan/behaviours.h"
#include "operator/plan/capacity.h"
#include "operator/plan/foreign_claims.h"
#include "operator/plan/rollout.h"
#include "operator/plan/transfers.h"

namespace guccho::ops {
namespace {

// A registry, an autoscaler or a machine that reboots gets this much time.
constexpr Millis kPatience = std::chrono::minutes(5);

// Holds that name a decision for a person.
constexpr std::array<std::string_view, 6> kDecisions = {kNotEnoughMemory, "OnlyCopyInPod", "LostWritesInFiles",
                                                        "SameIdentity",   "UnknownOwner",  "VotersLost"};

bool is_in(const auto& list, std::string_view name) {
  return std::ranges::find(list, name) != list.end();
}

Stalls stalls(const Trouble& trouble) {
  for (const auto& [reason, when] : kStallsByReason) {
    if (reason == trouble.reason) return when;
  }
  return condition_kind(trouble.type).stalls;
}

bool has_lasted(const RedisClusterStatus& status, std::string_view type, ConditionStatus value, UnixMillis now) {
  const Condition* condition = status.condition(type);
  return condition != nullptr && condition->status == value && now - condition->last_transition >= kPatience;
}

const Condition* lasting_fault(const RedisClusterStatus& status, UnixMillis now) {
  for (const ConditionStatus value : {ConditionStatus::kFalse, ConditionStatus::kUnknown}) {
    if (has_lasted(status, "Ready", value, now)) return status.condition("Ready");
  }
  for (const ConditionKind& kind : kConditions) {
    if (kind.is_fault && has_lasted(status, kind.type, ConditionStatus::kTrue, now)) return status.condition(kind.type);
  }
  return nullptr;
}

// Other steps may repeat for ever without an effect.
bool makes_progress(const Picture& picture, const Draft& draft) {
  const auto changes_something = [](const Step& step) {
    return std::holds_alternative<Restart>(step) || std::holds_alternative<EnsureShard>(step);
  };
  const bool is_filled =
      picture.formed_before && picture.all_wanted_answer && running_transfer(picture.desired, picture.observed);
  return is_filled || std::ranges::any_of(draft.steps, changes_something) ||
         std::ranges::any_of(picture.members, [](const Member& member) {
           if (!member.answers() || !member.status->sync_error.empty()) return false;
           return member.status->loading || member.status->link == ReplicationLink::kSyncing;
         });
}

std::optional<Hold> stall_at_once(const Picture& picture, const Draft& draft) {
  for (const Trouble& trouble : picture.observed.world.troubles) {
    if (stalls(trouble) == Stalls::kAtOnce) return Hold{trouble.type, trouble.message};
  }
  for (const auto& blocked :
       {draft.rollout_blocked, draft.scale_in_blocked, draft.scale_out_blocked, draft.rebalance_blocked}) {
    if (blocked && is_in(kDecisions, blocked->name)) return blocked;
  }
  if (draft.rollout_blocked && draft.rollout_blocked->name == "KeysSetAside") return draft.rollout_blocked;
  if (const auto foreign = claims_in_the_way(picture, draft)) return Hold{"ForeignVolume", foreign->message};
  if (draft.replacement_blocked) return Hold{"ReplacementBlocked", draft.replacement_blocked->message};
  if (draft.volumes_blocked) return Hold{"StorageUnchanged", draft.volumes_blocked->message};
  if (draft.hibernation_blocked) return Hold{"HibernationBlocked", draft.hibernation_blocked->message};
  for (const Hold& hold : draft.holds) {
    if (is_in(kDecisions, hold.name)) return hold;
  }
  if (!picture.desired.spec.paused) return std::nullopt;
  const bool other_size = std::ranges::any_of(
      picture.members, [](const Member& member) { return member.wanted != (member.instance != nullptr); });
  const bool other_volumes = draft.volumes && draft.volumes->state == VolumeChange::State::kReplacing;
  if (picture.formed_before && !other_size && !other_volumes && !picture.desired.spec.hibernate && !picture.reshaping &&
      rollout_of(picture).behind.empty())
    return std::nullopt;
  return Hold{"Paused", "spec.paused keeps a change from being carried out"};
}

}  // namespace

std::optional<Hold> stall_of(const Picture& picture, const Draft& draft, const RedisClusterStatus& status,
                             UnixMillis now) {
  if (auto stall = stall_at_once(picture, draft)) return stall;
  if (makes_progress(picture, draft) || draft.hibernation) return std::nullopt;
  // Reconciling begins anew when a corrected spec ends a stall, so the pods of that spec get their time.
  const Condition* stalled = picture.memory.condition("Stalled");
  const bool still_stalled = stalled != nullptr && stalled->status == ConditionStatus::kTrue &&
                             picture.memory.observed_generation == picture.desired.generation;
  const bool overdue = still_stalled || has_lasted(picture.memory, "Reconciling", ConditionStatus::kTrue, now);
  const Condition* fault = overdue ? lasting_fault(status, now) : nullptr;
  // The world knows the cause better than the nodes do.
  for (const Trouble& trouble : picture.observed.world.troubles) {
    if (stalls(trouble) != Stalls::kIfItLasts) continue;
    if (fault != nullptr || has_lasted(status, trouble.type, ConditionStatus::kTrue, now)) {
      return Hold{trouble.type, trouble.message};
    }
  }
  return fault != nullptr ? std::optional(Hold{fault->reason, fault->message}) : std::nullopt;
}

}  // namespace guccho::ops
