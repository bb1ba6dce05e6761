// Puts the parts of a plan together.
#include "operator/plan/plan.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "operator/plan/archive.h"
#include "operator/plan/behaviours.h"
#include "operator/plan/foreign_claims.h"
#include "operator/plan/hibernation.h"
#include "operator/plan/last_copies.h"
#include "operator/plan/lost_machines.h"
#include "operator/plan/old_release.h"
#include "operator/plan/replacement.h"
#include "operator/plan/volumes.h"

namespace guccho::ops {
namespace {

constexpr Millis kWaitBusy{300};       // steps were taken or nodes are on their way: look again soon
constexpr Millis kWaitGuarding{1000};  // only the operator notices a death
constexpr Millis kWaitSettled{5000};
constexpr Millis kWaitFailover{100};  // a planned failover takes a few round trips
constexpr Millis kWaitPerNode{5};     // each look asks every node, so a large cluster gets fewer looks

// Two places that answer with one identity: a copied data directory. Nothing said by either can be told apart.
std::optional<std::string> same_identity(const Picture& picture) {
  std::map<NodeId, InstanceId> seen;
  for (const auto& [place, status] : picture.observed.nodes) {
    const auto [it, fresh] = seen.emplace(status.id, place);
    if (fresh) continue;
    return fmt::format("{} and {} are both node {}: delete the storage of the copy", picture.words.place(it->second),
                       picture.words.place(place), status.id.view());
  }
  return std::nullopt;
}

Millis wait_for(const Plan& plan, const Picture& picture) {
  if (plan.status.phase == Phase::kHibernated) return kWaitSettled;
  const bool stalled = plan.status.condition("Stalled")->status == ConditionStatus::kTrue;
  if (!plan.steps.empty() || (plan.status.phase != Phase::kReady && !stalled)) {
    return std::clamp<Millis>(kWaitPerNode * std::ssize(picture.members), kWaitBusy, kWaitGuarding);
  }
  if (stalled) return kWaitGuarding;
  const Condition* guarded = plan.status.condition("NoAutomaticFailover");
  return guarded && guarded->status == ConditionStatus::kTrue ? kWaitGuarding : kWaitSettled;
}

}  // namespace

Plan plan(const Observed& observed, const RedisCluster& desired, UnixMillis now) {
  if (auto refusal = plan_for_old_release(observed, desired, now)) return std::move(*refusal);
  const Picture picture(observed, desired);
  Draft draft;
  draft.extra_replica = desired.status.extra_replica;
  draft.replacements = desired.status.replacements;
  draft.pod_move = desired.status.pod_move;
  draft.hibernation = desired.status.hibernation;
  judge_volumes(picture, draft);
  if (const std::optional<Moves>& moves = desired.status.moves) {
    draft.move_orders = moves->orders;
    if (desired.status.observed_generation == desired.generation) draft.receivers = moves->receivers;
  }
  if (desired.deleting) {
    draft.hold("Deleting", "the resource is being deleted");
  } else if (desired.spec.paused) {
    draft.hold("Paused", "spec.paused is set: nothing is changed");
  } else if (const auto twice = same_identity(picture)) {
    draft.hold("SameIdentity", *twice);
  } else if (!continue_hibernation(picture, draft, now)) {
    take_over(picture, draft, now);
    ensure_places(picture, draft);
    introduce(picture, draft);
    forget_gone(picture, draft);
    assign_slots(picture, draft);
    attach_replicas(picture, draft);
    follow_move_orders(picture, draft, now);
    shrink_replicas(picture, draft);
    move_slots(picture, draft, now);
    remove_empty_shards(picture, draft);
    leave_evicted(picture, draft);
    roll_out(picture, draft);
    spread_primaries(picture, draft);
    move_pods(picture, draft, now);
    replace_members(picture, draft);
    begin_hibernation(picture, draft, now);
  }
  keep_last_copies(picture, draft);
  keep_foreign_claims_unused(picture, draft);
  Plan out;
  if (is_hibernating(picture, draft)) {
    out.status = hibernating_status(picture, draft, now);
    out.steps = std::move(draft.steps);
    out.wait = wait_for(out, picture);
    return out;
  }
  for (const Trouble& trouble : observed.world.troubles) draft.hold(trouble.reason, trouble.message);
  if (const auto failing = failing_files(picture)) draft.hold(failing->name, failing->message);
  if (const auto seeds = unequal_hash_seeds(picture)) draft.hold(seeds->name, seeds->message);
  if (const auto settings = unequal_client_settings(picture)) draft.hold(settings->name, settings->message);
  if (const auto clocks = unequal_clocks(picture)) draft.hold(clocks->name, clocks->message);
  if (const auto machines = describe_lost_machines(picture)) draft.hold(machines->name, machines->message);
  if (const auto memory = full_memory(picture)) draft.hold(memory->name, memory->message);
  out.status = make_status(picture, draft, now);
  out.news = news_of(picture, out.status);
  if (auto retained = start_from_retained_claims(picture, draft)) out.news.push_back(std::move(*retained));
  out.last_ends = last_ends_of(picture, out.status, now);
  if (const auto& archive = out.status.transfers.archive) {
    out.checkpoint_age = checkpoint_age(picture.desired, *archive, observed, now);
    const std::string gap = describe_new_gap(picture.desired.status.transfers.archive, *archive);
    if (!gap.empty()) out.news.push_back({.warning = true, .reason = "ArchiveGap", .message = gap});
  }
  if (observed.world.transfers) out.failing_backup = observed.world.transfers->failing_backup;
  out.roles = roles_of(picture);
  out.steps = std::move(draft.steps);
  out.holds = std::move(draft.holds);
  for (const auto& blocked :
       {draft.scale_in_blocked, draft.scale_out_blocked, draft.rebalance_blocked, draft.data_lost, draft.rollout_blocked,
        draft.volumes_blocked, draft.replacement_blocked, claims_in_the_way(picture, draft), draft.hibernation_blocked}) {
    if (blocked) out.holds.push_back(*blocked);
  }
  out.wait = draft.batch_waits ? kWaitFailover : wait_for(out, picture);
  return out;
}

}  // namespace guccho::ops
