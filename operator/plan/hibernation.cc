// A replica may stop a moment before its primary, and start long before it. So nobody promotes one until all pods are
// back: the planner takes no such step, and the live settings have cluster-replica-no-failover meanwhile.
#include "operator/plan/hibernation.h"

#include <fmt/format.h>

#include <algorithm>

#include "operator/plan/archive.h"
#include "operator/plan/transfers.h"
#include "operator/plan/volumes.h"

namespace guccho::ops {
namespace {

using HibernationState = Hibernation::State;

// Then a pod that has not come back counts as failed. An autoscaler may have to start its machine first.
constexpr Millis kLongestWakeUp = std::chrono::minutes(10);

bool is_in_state(const std::optional<Hibernation>& hibernation, HibernationState state) {
  return hibernation && hibernation->state == state;
}

void enter_state(Draft& draft, HibernationState state, UnixMillis now) {
  if (!is_in_state(draft.hibernation, state)) draft.hibernation = Hibernation{state, now};
}

// The pod has no process, and waiting will not change that. So all that its node holds is in its files.
bool cannot_run(const Picture& picture, const Member& member) {
  if (member.instance == nullptr || member.answers()) return false;
  if (std::holds_alternative<Gone>(member.instance->life)) return member.instance->crash_loop;
  const auto keeps_pods_pending = [](const Trouble& trouble) {
    return trouble.type == "ImageUnavailable" || trouble.type == "PodNotStarted" || trouble.type == "PodUnschedulable";
  };
  return std::holds_alternative<Pending>(member.instance->life) &&
         std::ranges::any_of(picture.observed.world.troubles, keeps_pods_pending);
}

bool has_pod_that_cannot_run(const Picture& picture) {
  return std::ranges::any_of(picture.members, [&](const Member& member) { return cannot_run(picture, member); });
}

// Some pods cannot run, and every other node answers, so the operator has checked that it can save its keys.
bool lacks_only_pods_that_cannot_run(const Picture& picture) {
  return picture.observed.world.complete && has_pod_that_cannot_run(picture) &&
         std::ranges::all_of(picture.members, [&](const Member& member) {
           return member.instance == nullptr || member.usable() || cannot_run(picture, member);
         });
}

// A resource that is created with the field has no pods to stop.
bool has_begun_to_stop(const Picture& picture) {
  const World& world = picture.observed.world;
  if (!world.has_pods) return false;
  return !world.hibernated_shards.empty() || (world.instances.empty() && world.revisions.empty()) ||
         (picture.memory.hibernation && std::ranges::any_of(picture.members, &Member::is_going));
}

void stop_shards(const Picture& picture, Draft& draft, UnixMillis now) {
  const World& world = picture.observed.world;
  for (const auto& [shard, revision] : world.revisions) {
    if (!world.hibernated_shards.contains(shard)) draft.add(Hibernate{shard});
  }
  const bool is_stopped = world.complete && world.instances.empty() && draft.steps.empty();
  enter_state(draft, is_stopped ? HibernationState::kStopped : HibernationState::kStopping, now);
}

// Empty: all nodes are back, and see each other.
std::string awaited_by_wake_up(const Picture& picture) {
  if (std::string silence = picture.first_silence(); !silence.empty()) return silence;
  for (const Member& member : picture.members) {
    if (member.is_going()) return member.str() + " is still ending";
    for (const Member* viewer : member.answers() ? picture.knowing(member.id) : std::vector<const Member*>()) {
      const PeerView& peer = *picture.seen_by(*viewer, member);
      if (peer.failed || peer.suspected) return fmt::format("{} does not reach {} yet", viewer->str(), member.str());
    }
  }
  return "";
}

// Returns true until the wake-up has ended.
bool wake_shards(const Picture& picture, Draft& draft, UnixMillis now) {
  enter_state(draft, HibernationState::kWaking, now);
  for (const int shard : picture.observed.world.hibernated_shards) draft.add(Wake{shard});
  if (!draft.steps.empty()) return true;
  ensure_places(picture, draft);
  introduce(picture, draft);
  draft.hibernation_waits = awaited_by_wake_up(picture);
  const auto is_loading = [](const Member& member) { return member.answers() && member.status->loading; };
  const bool is_overdue = now - draft.hibernation.value_or(Hibernation()).since >= kLongestWakeUp &&
                          std::ranges::none_of(picture.members, is_loading);
  // The pods come back with the spec that they had. If they cannot run with it, a corrected spec must not wait for
  // them.
  if (!is_overdue && has_pod_that_cannot_run(picture)) roll_out(picture, draft);
  if (!is_overdue && (!draft.hibernation_waits.empty() || !draft.steps.empty())) return true;
  draft.steps.clear();
  draft.hibernation_waits.clear();
  draft.hibernation.reset();
  return false;
}

std::string change_before_hibernation(const Picture& picture, const Draft& draft) {
  const auto transfer = running_transfer(picture.desired, picture.observed);
  // No change can end without those pods, so the stop waits only for the work that goes on.
  if (lacks_only_pods_that_cannot_run(picture)) {
    if (std::ranges::any_of(picture.members, &Member::running_migration)) return "the slots move first";
    return !draft.steps.empty() ? "other changes come first" : transfer ? transfer->message : "";
  }
  if (picture.reshaping) return "the slots move first";
  // A stranded member may never return.
  const bool replaces = std::ranges::count(draft.replacements, Replacement::Why::kStranded, &Replacement::why) !=
                        std::ssize(draft.replacements);
  const bool changes_volumes = is_replacing_volumes(draft) && !draft.volumes_blocked;
  if (replaces || changes_volumes || draft.extra_replica || !draft.steps.empty()) return "other changes come first";
  if (!picture.observed.world.complete || !picture.formed_before) return "the cluster forms first";
  if (transfer) return transfer->message;
  for (const auto& [id, slots] : picture.owned()) {
    const Member* owner = picture.by_id(id);
    if (owner == nullptr || !owner->usable() || owner->status->awaiting_data)
      return picture.words.node(id) + " must serve first, so that its last save is certain";
  }
  return picture.unowned().empty() ? "" : "some slots have no owner";
}

std::optional<Hold> risk_of_hibernation(const Picture& picture) {
  const World& world = picture.observed.world;
  if (!world.has_pods) return Hold{"NoPods", "spec.hibernate is for Kubernetes. Use `guccho down`"};
  if (picture.desired.spec.transfers.follow)
    return Hold{"Standby", "a standby does not hibernate, since it would miss the writes of its source"};
  if (const auto deleted = std::ranges::find(world.troubles, "ClaimDeleted", &Trouble::type);
      deleted != world.troubles.end())
    return Hold{deleted->type, deleted->message};
  return failing_files(picture);
}

const Member* keeps_no_keys(const Picture& picture) {
  const auto found = std::ranges::find_if(picture.members, [&](const Member& member) {
    if (!member.answers()) {
      // The files of a pod without a claim end with it, and they may be the shard's only copy.
      const Member* primary = picture.primary_of(member.place.shard);
      return cannot_run(picture, member) && !member.instance->keeps_files && !member.id.is_null() &&
             (primary == nullptr || !primary->usable());
    }
    return !member.instance->keeps_files || member.status->persistence.empty() || member.status->persistence == "none";
  });
  return found == picture.members.end() ? nullptr : &*found;
}

}  // namespace

bool continue_hibernation(const Picture& picture, Draft& draft, UnixMillis now) {
  // A wake-up ends before the next stop begins, also one whose status was not written yet.
  const bool has_woken = is_in_state(draft.hibernation, HibernationState::kWaking) ||
                         (is_in_state(draft.hibernation, HibernationState::kStopped) && !has_begun_to_stop(picture));
  if (!picture.desired.spec.hibernate || has_woken) {
    const bool has_slept = draft.hibernation || !picture.observed.world.hibernated_shards.empty();
    return has_slept && wake_shards(picture, draft, now);
  }
  if (!has_begun_to_stop(picture)) return false;
  stop_shards(picture, draft, now);
  return true;
}

void begin_hibernation(const Picture& picture, Draft& draft, UnixMillis now) {
  if (!picture.desired.spec.hibernate) return;
  draft.hibernation_blocked = risk_of_hibernation(picture);
  draft.hibernation_waits = change_before_hibernation(picture, draft);
  if (const Member* member = keeps_no_keys(picture); member != nullptr && !draft.hibernation_blocked) {
    const std::string why = member->str() + " does not save its keys on a volume yet";
    if (draft.rollout_waits || !draft.hibernation_waits.empty()) {
      draft.hibernation_waits = why;
    } else {
      draft.hibernation_blocked = Hold{"NoPersistence", why};
    }
  }
  if (!draft.hibernation_blocked && draft.hibernation_waits.empty()) return stop_shards(picture, draft, now);
  draft.hibernation.reset();
}

bool is_hibernating(const Picture& picture, const Draft& draft) {
  return draft.hibernation && draft.hibernation->state != HibernationState::kWaking && has_begun_to_stop(picture);
}

RedisClusterStatus hibernating_status(const Picture& picture, const Draft& draft, UnixMillis now) {
  const bool is_stopped = is_in_state(draft.hibernation, HibernationState::kStopped);
  RedisClusterStatus out = picture.memory;
  out.observed_generation = picture.desired.generation;
  out.phase = is_stopped ? Phase::kHibernated : Phase::kReconciling;
  out.hibernation = draft.hibernation;
  out.ownerless = is_ownerless(picture);
  out.primaries = out.replicas = out.ready_instances = 0;
  out.tolerance = {};
  out.shards_down.clear();
  for (NodeSummary& node : out.nodes) node.is_silent = picture.by_id(node.id) == nullptr;
  if (out.transfers.backup) out.transfers.backup->due.reset();
  out.transfers.archive = archive_of(picture.desired, picture.observed, now);
  if (out.transfers.archive) out.transfers.archive->since.reset();

  std::erase_if(out.conditions, [&](const Condition& condition) {
    if (condition.type == "DataLost") return now - condition.last_transition >= kDataLostShown;
    return condition.type != "ClusterFormed";
  });
  const Hold why =
      is_stopped
          ? Hold{"Stopped", "spec.hibernate is set: no pod runs, and the volumes have the keys"}
          : Hold{"Stopping", fmt::format("{} pods save their keys and end", picture.observed.world.instances.size())};
  const auto put = [&](const char* type, bool is_true, const Hold& cause) {
    out.conditions.push_back(dated_condition(
        picture.memory, {type, is_true ? ConditionStatus::kTrue : ConditionStatus::kFalse, cause.name, cause.message},
        now));
  };
  put("Hibernated", is_stopped, why);
  put("Progressing", !is_stopped, why);
  put("Reconciling", !is_stopped, why);
  put("Stalled", false, {"NotStalled", ""});
  out.data_safety = data_safety_of(picture, out);
  return out;
}

std::optional<Hold> hibernation_progress(const Draft& draft) {
  if (is_in_state(draft.hibernation, HibernationState::kWaking))
    return Hold{"Waking", draft.hibernation_waits.empty() ? "the pods start" : draft.hibernation_waits};
  if (draft.hibernation_blocked || draft.hibernation_waits.empty()) return std::nullopt;
  return Hold{"WaitingToHibernate", draft.hibernation_waits};
}

}  // namespace guccho::ops
