// Each reason is read from the observed state in each plan, so a reason that is taken back ends its replacement.
#include "operator/plan/replacement_reasons.h"

#include <fmt/format.h>

#include <algorithm>
#include <tuple>

#include "operator/plan/canary.h"
#include "operator/plan/replacement.h"
#include "operator/plan/volumes.h"

namespace guccho::ops {
namespace {

using Why = Replacement::Why;

constexpr int kDefaultReplaceAfterSeconds = 60;
// If no node has run on a volume yet, the next one may do no better. Each try makes a new disk.
constexpr int kLongerWaitOfUnusedVolume = 10;

std::chrono::seconds replace_after(const Picture& picture) {
  return std::chrono::seconds(
      picture.desired.spec.placement.replace_after_seconds.value_or(kDefaultReplaceAfterSeconds));
}

bool is_of_spec(const Picture& picture, const Member& member) {
  return member.wanted && member.instance != nullptr && member.place.ordinal < picture.size;
}

// A successor has nothing to copy otherwise.
bool has_serving_primary(const Picture& picture, int shard) {
  const Member* primary = picture.primary_of(shard);
  return primary != nullptr && primary->has_loaded() && !primary->status->awaiting_data;
}

// If no node runs a pending pod's revision, that may be why no machine takes the pod.
bool cannot_run_where_it_is(const Picture& picture, const Member& member) {
  if (member.answers() || member.instance == nullptr || !member.instance->stranded_since) return false;
  return !std::holds_alternative<Pending>(member.instance->life) ||
         CanaryTrial(picture).is_running(member.instance->revision);
}

std::optional<Why> reason_to_replace(const Picture& picture, const Draft& draft, const Member& member) {
  const Instance& instance = *member.instance;
  const Replacement* running = replacement_in(picture.memory.replacements, member.place.shard);
  if (instance.replacement_asked) return Why::kAsked;
  if (is_stranded(picture, member)) return Why::kStranded;
  // The operator may have ended between the deletion of a claim and that of its pod.
  if (running != nullptr && running->place == member.place && instance.has_deleted_volume && member.usable())
    return running->why;
  if (!member.answers()) return std::nullopt;
  if (picture.size == 1 && instance.evicting) return Why::kDrain;
  if (is_replacing_volumes(draft) && instance.has_outdated_volume) return Why::kVolume;
  const std::optional<PodMove>& move = draft.pod_move;
  if (move && !move->over && move->place == member.place && move->run == instance.incarnation) return Why::kPlacement;
  return std::nullopt;
}

}  // namespace

bool is_stranded(const Picture& picture, const Member& member) {
  if (!cannot_run_where_it_is(picture, member)) return false;
  const NodeSummary* before = picture.remembered(member.id);
  const std::optional<Death> death = death_of(picture, member.id);
  const bool has_used_volume = before != nullptr && !(death && death->data_gone);
  const Millis waited = picture.observed.world.at - *member.instance->stranded_since;
  if (!has_used_volume) return waited >= kLongerWaitOfUnusedVolume * replace_after(picture);
  // A pod that is made again, after an eviction or a taint, does not begin the wait anew.
  const Replacement* running = replacement_in(picture.memory.replacements, member.place.shard);
  return waited >= replace_after(picture) || (running != nullptr && running->place == member.place);
}

std::optional<DueReplacement> next_to_replace(const Picture& picture, int shard, Draft& draft) {
  if (!has_serving_primary(picture, shard)) return std::nullopt;
  const Replacement* running = replacement_in(picture.memory.replacements, shard);
  const auto rank = [&](const DueReplacement& due) {
    const Member& member = *due.member;
    return std::tuple(member.answers(), running == nullptr || running->place != member.place, due.why,
                      picture.owns_slots(member.id), has_whole_copy(picture, member));
  };
  std::optional<DueReplacement> next;
  for (const Member& member : picture.members_of(shard)) {
    const std::optional<Why> why =
        is_of_spec(picture, member) ? reason_to_replace(picture, draft, member) : std::nullopt;
    if (!why) continue;
    const DueReplacement due{&member, *why};
    if (std::string keys = due.is_urgent() ? "" : keys_set_aside_at(picture, member); !keys.empty()) {
      (*why == Why::kVolume ? draft.volumes_blocked : draft.replacement_blocked) =
          Hold{"KeysSetAside", std::move(keys)};
    } else if (!next || rank(due) < rank(*next)) {
      next = due;
    }
  }
  return next;
}

std::optional<Hold> coming_replacement(const Picture& picture) {
  for (const Member& member : picture.members) {
    if (!is_of_spec(picture, member) || !cannot_run_where_it_is(picture, member)) continue;
    if (!has_serving_primary(picture, member.place.shard)) continue;
    return Hold{"Stranded",
                fmt::format("{} cannot run, and gets a successor if that lasts for {} s. To replace it now: {}",
                            member.str(), replace_after(picture).count(), replace_command(picture, member))};
  }
  return std::nullopt;
}

std::string describe(const Picture& picture, const Replacement& replacement) {
  const auto replaced = [&](std::string_view cause) {
    return fmt::format("{} is replaced, {}", picture.words.place(replacement.place), cause);
  };
  switch (replacement.why) {
    case Why::kStranded:
      return replaced("since it cannot run");
    case Why::kAsked:
      return replaced("as asked");
    case Why::kDrain:
      return replaced("since its Node is cordoned");
    case Why::kVolume:
      return replaced("since the spec asks for another volume");
    case Why::kPlacement:
      break;
  }
  return replaced("so that it moves to another Node");
}

std::string replace_command(const Picture& picture, const Member& member) {
  return fmt::format("kubectl -n {} annotate pod {} guccho.io/replace=true", picture.desired.key.namespace_name,
                     member.str());
}

}  // namespace guccho::ops
