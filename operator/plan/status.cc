// The status: discrete facts about what was observed, with a reason for everything that is not as asked for.
#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "operator/plan/archive.h"
#include "operator/plan/behaviours.h"
#include "operator/plan/canary.h"
#include "operator/plan/foreign_claims.h"
#include "operator/plan/hibernation.h"
#include "operator/plan/incomplete.h"
#include "operator/plan/last_copies.h"
#include "operator/plan/lost_machines.h"
#include "operator/plan/standby.h"
#include "operator/plan/transfers.h"
#include "operator/plan/volumes.h"

namespace guccho::ops {
namespace {

// Why something is not as asked for: the first reason, in the order of the places. Nothing: it is.
using Reason = std::optional<Hold>;

Hold make(std::string name, std::string message) {
  return {std::move(name), std::move(message)};
}

class StatusMaker {
 public:
  StatusMaker(const Picture& picture, const Draft& draft, UnixMillis now)
      : picture_(picture), draft_(draft), memory_(picture.memory), now_(now) {}

  RedisClusterStatus make_all() {
    out_.observed_generation = picture_.desired.generation;
    out_.version = memory_.version;
    out_.image = memory_.image;
    out_.selector = fmt::format("guccho.io/cluster={},guccho.io/role=primary", picture_.desired.key.name);
    out_.spread = memory_.spread;
    out_.ownerless = is_ownerless(picture_);
    put_proven_image();
    out_.restarted = picture_.restart_is_new() ? picture_.desired.restart : memory_.restarted;
    out_.extra_replica = draft_.extra_replica;
    out_.replacements = draft_.replacements;
    out_.pod_move = draft_.pod_move;
    out_.persistence = memory_.persistence;
    out_.volumes = draft_.volumes;
    out_.hibernation = draft_.hibernation;
    out_.live = picture_.observed.settings.status;
    out_.transfers = memory_.transfers;
    out_.transfers.archive = archive_of(picture_.desired, picture_.observed, now_);
    out_.nodes = nodes_of(picture_, draft_, now_);
    out_.forgotten_nodes = forgotten_nodes_of(picture_, out_.nodes);
    Condition ready = readiness(picture_);
    count(ready.status == ConditionStatus::kUnknown);
    const Reason unready = ready.status == ConditionStatus::kTrue ? Reason() : make(ready.reason, ready.message);
    const auto unformed = not_formed(picture_);
    const bool formed = picture_.formed_before ? !draft_.data_lost : !unformed && !unready;
    out_.shards = shards(formed);
    const Reason unfilled = awaited_data(picture_.desired, picture_.observed);
    Reason degraded = formed ? is_degraded(unformed) : std::nullopt;
    if (formed && !degraded && !unready && !unfilled) degraded = stalled_reason(picture_);
    const Reason progress = progressing(formed, unformed);
    if (!unready && !formed) ready = {"Ready", ConditionStatus::kFalse, "NotFormed", unformed.value_or("")};
    if (!unready && unfilled) ready = {"Ready", ConditionStatus::kFalse, unfilled->name, unfilled->message};
    out_.transfers.standby = standby_of(picture_.observed);
    if (ready.status == ConditionStatus::kTrue && out_.transfers.standby) {
      ready.message = "every slot is served for reads only, since the cluster is a standby";
    }
    if (formed) out_.tolerance = unready ? Tolerance{"Nothing", unready->message} : tolerance_of(picture_);
    if (ready.status == ConditionStatus::kFalse) out_.shards_down = down_shards(picture_, draft_, now_);
    put(std::move(ready));
    put("Degraded", bool(degraded), degraded.value_or(make("AsAskedFor", "every instance does what it shall")));
    put("ClusterFormed", formed,
        formed ? make("EveryViewAgrees", "every node sees the same cluster")
               : make("Forming", unformed.value_or("verifying")));
    put(slot_assignment(picture_));
    put_failover();
    put_hold("ScaleInBlocked", draft_.scale_in_blocked);
    put_hold("ScaleOutBlocked", draft_.scale_out_blocked);
    if (draft_.rebalance_blocked) put("RebalanceBlocked", true, *draft_.rebalance_blocked);
    put_placement();
    put_data_lost();
    note_missed_losses(memory_, out_);
    out_.transfers.last_loss = last_loss_of(out_);
    put_revision();
    put_paused();
    if (draft_.volumes_blocked) put("StorageUnchanged", true, *draft_.volumes_blocked);
    if (draft_.replacement_blocked) put("ReplacementBlocked", true, *draft_.replacement_blocked);
    if (const auto foreign = claims_in_the_way(picture_, draft_)) put("ForeignVolume", true, *foreign);
    if (draft_.hibernation_blocked) put("HibernationBlocked", true, *draft_.hibernation_blocked);
    if (draft_.hibernation) put("Hibernated", false, make(std::string(to_string(draft_.hibernation->state)), ""));
    put_troubles();
    if (const auto failing = failing_files(picture_)) put("PersistenceFailing", true, *failing);
    if (const auto use = cross_slot_use(picture_)) put("CrossSlotCommands", true, *use);
    if (const auto seeds = unequal_hash_seeds(picture_)) put("HashSeedMismatch", true, *seeds);
    if (const auto settings = unequal_client_settings(picture_)) put("SettingsDiffer", true, *settings);
    if (const auto clocks = unequal_clocks(picture_)) put("ClockSkew", true, *clocks);
    if (const auto lasting = lasting_reason(picture_)) put("NodeIncomplete", true, *lasting);
    if (const auto machines = describe_lost_machines(picture_)) put("MachineLost", true, *machines);
    if (const auto memory = full_memory(picture_)) put("MemoryFull", true, *memory);
    put_foreign_keys();
    if (const auto kept = copies_set_aside(picture_)) put("CopySetAside", true, *kept);
    // Each start, rollout and scale-out leaves a primary alone for a moment.
    if (picture_.size > 1 && (!progress || picture_.desired.spec.acknowledge == Acknowledge::kReplica)) put_one_copy();
    if (const auto risk = writes_at_risk(picture_)) put("WritesAtRisk", true, *risk);
    if (!out_.shards_down.empty()) put("ShardDown", true, describe_down_shards(out_.shards_down));
    put_moves(picture_, draft_, now_, out_);
    put_change(formed, unready ? unready : unfilled && !progress ? unfilled : degraded, progress);
    out_.data_safety = data_safety_of(picture_, out_);
    return std::move(out_);
  }

 private:
  void put(std::string type, bool is_true, const Hold& why) {
    put({std::move(type), is_true ? ConditionStatus::kTrue : ConditionStatus::kFalse, why.name, why.message});
  }
  void put(Condition condition) { out_.conditions.push_back(dated_condition(memory_, std::move(condition), now_)); }
  void put_hold(std::string type, const std::optional<Hold>& hold) {
    put(std::move(type), bool(hold), hold.value_or(make("NotBlocked", "")));
  }

  int shards(bool formed) const;
  void count(bool unreachable);
  Reason is_degraded(const std::optional<std::string>& unformed) const;
  Reason progressing(bool formed, const std::optional<std::string>& unformed) const;
  void put_proven_image();
  void put_failover();
  void put_placement();
  void put_data_lost();
  void put_revision();
  void put_paused();
  void put_troubles();
  void put_foreign_keys();
  void put_one_copy();
  void put_change(bool formed, const Reason& unwell, Reason progress);

  const Picture& picture_;
  const Draft& draft_;
  const RedisClusterStatus& memory_;
  const UnixMillis now_;
  RedisClusterStatus out_;
};

int StatusMaker::shards(bool formed) const {
  const bool assigns =
      std::ranges::any_of(draft_.steps, [](const Step& step) { return std::holds_alternative<AssignSlots>(step); });
  return memory_.shards > 0 || picture_.formed_before || formed || assigns ? picture_.shards : 0;
}

void StatusMaker::count(bool unreachable) {
  for (const Member& member : picture_.members) {
    if (!member.answers()) continue;
    const bool primary = member.status->role == Role::kPrimary;
    if (primary && picture_.owns_slots(member.id)) ++out_.primaries;
    if (!primary) ++out_.replicas;
    const bool ready =
        primary ? picture_.owns_slots(member.id) && !member.status->awaiting_data : member.status->in_sync;
    if (member.wanted && member.usable() && ready) ++out_.ready_instances;
  }
  if (!unreachable) return;
  // An autoscaler reads these, and the nodes may well serve.
  out_.primaries = std::max(out_.primaries, memory_.primaries);
  out_.replicas = std::max(out_.replicas, memory_.replicas);
}

Reason StatusMaker::is_degraded(const std::optional<std::string>& unformed) const {
  if (!picture_.all_wanted_answer) return make("InstanceSilent", picture_.first_silence());
  for (const Member& member : picture_.members) {
    if (!member.wanted || member.joining || !member.answers() || picture_.owns_slots(member.id)) continue;
    if (member.is_going()) return make("ReplicaNotInSync", member.str() + " is terminating");
    if (member.status->role == Role::kPrimary) {
      return make("LonePrimary", fmt::format("{} follows nobody and owns no slots", member.str()));
    }
    if (!member.status->in_sync) {
      const std::string& why = member.status->sync_error;
      return make("ReplicaNotInSync", fmt::format("{} is not in sync (link {}){}", member.str(),
                                                  to_string(member.status->link), why.empty() ? "" : ": " + why));
    }
  }
  if (unformed) return make("ViewsDiffer", *unformed);
  return failing_files(picture_);
}

Reason StatusMaker::progressing(bool formed, const std::optional<std::string>& unformed) const {
  if (draft_.scaling) return draft_.scaling;
  if (Reason waking = draft_.hibernation ? hibernation_progress(draft_) : std::nullopt) return waking;
  if (!draft_.steps.empty()) return make(std::string(name_of(draft_.steps[0])), picture_.words.step(draft_.steps[0]));
  if (!formed) return make("Forming", draft_.holds.empty() ? unformed.value_or("verifying") : draft_.holds[0].message);
  // Only the next plan goes on from a formation that was just seen to be complete.
  if (const int asked = picture_.desired.spec.primaries; asked > picture_.shards) {
    return make("ScalingOut", fmt::format("{} of {} shards are there", picture_.shards, asked));
  }
  if (!picture_.formed_before && picture_.desired.spec.primaries < picture_.shards) {
    return make("ScalingIn", "the shards beyond spec.primaries are removed next");
  }
  for (const Member& member : picture_.members) {
    if (member.instance && !member.wanted && member.place.shard < picture_.shards && !draft_.scale_in_blocked) {
      return make("ScalingIn", member.str() + " is being removed");
    }
  }
  if (picture_.desired.spec.paused) return std::nullopt;
  if (draft_.replacing) return draft_.replacing;
  const Reason pending = awaits_first_volumes(picture_, draft_) ? std::nullopt : rollout_pending(picture_, draft_);
  if (pending && !draft_.rollout_blocked && (pending->name == "Waiting" || pending->name == "RollingOut")) {
    return make("RollingOut", pending->message);
  }
  if (Reason volumes = volume_progress(picture_, draft_)) return volumes;
  if (Reason hibernation = hibernation_progress(draft_)) return hibernation;
  if (memory_.extra_replica && !draft_.rollout_blocked) {
    return make("ExtraReplica", fmt::format("shard {} has one more replica for a while", *memory_.extra_replica));
  }
  if (!memory_.replacements.empty()) return make("Replacing", "the successor leaves");
  if (const std::string& settings = picture_.observed.settings.pending; !settings.empty()) {
    return make(picture_.observed.settings.awaits_silent_node ? "WaitingForNode" : "ApplyingSettings", settings);
  }
  if (Reason transfer = running_transfer(picture_.desired, picture_.observed)) return transfer;
  // A change ends when its new replicas are complete. A client's new index begins no change.
  const bool is_whole = !is_degraded(unformed);
  return is_whole && memory_.phase != Phase::kReady ? any_catching_up(picture_) : std::nullopt;
}

void StatusMaker::put_proven_image() {
  const RedisClusterSpec& spec = picture_.desired.spec;
  const bool is_proven = picture_.observed.world.has_pods && CanaryTrial(picture_).has_passed();
  out_.proven_image = !is_proven ? memory_.proven_image : spec.image.empty() ? memory_.image : spec.image;
  out_.proven_version = !is_proven ? memory_.proven_version : spec.version.empty() ? memory_.version : spec.version;
}

void StatusMaker::put_failover() {
  Reason none;
  if (picture_.size == 1) none = make("NoReplicas", "no replicas are asked for");
  // A node that has just started knows no voters yet.
  int lead = 0;
  for (const Member& member : picture_.members) {
    if (member.answers() && member.wanted) lead += member.status->electorate.can_decide ? 1 : -1;
  }
  const Condition* before = memory_.condition("NoAutomaticFailover");
  const bool had_too_few = before == nullptr || before->status == ConditionStatus::kTrue;
  if (!none && picture_.any_slot_owned && (lead < 0 || (lead == 0 && had_too_few))) {
    none = make("TooFewVoters", "fewer than three can vote: a replica takes over only by proof of its primary's death");
  }
  put("NoAutomaticFailover", bool(none), none.value_or(make("CanVote", "a majority can elect a replica")));
}

// A shard all of whose instances run on one machine, or a majority of the primaries.
void StatusMaker::put_placement() {
  std::set<std::string> hosts;
  for (const Member& m : picture_.members) {
    if (m.instance && !m.instance->host_name.empty()) hosts.insert(m.instance->host_name);
  }
  Reason limited;
  for (int shard = 0; shard < picture_.shards && picture_.size > 1 && !hosts.empty(); ++shard) {
    std::set<std::string> own;
    for (const Member& m : picture_.members) {
      if (m.place.shard == shard && m.instance) own.insert(m.instance->host_name);
    }
    if (own.size() == 1 && !limited) {
      limited = make("SameMachine", fmt::format("all instances of shard {} run on {}", shard, *own.begin()));
      if (picture_.observed.world.has_pods) {
        limited->message += fmt::format(". Once another machine has room: kubectl annotate pod -n {} -l guccho.io/cluster={},"
                                        "guccho.io/shard={},guccho.io/role=replica guccho.io/replace=true",
                                        picture_.desired.key.namespace_name, picture_.desired.key.name, shard);
      }
    }
  }
  if (auto majority = limited ? std::nullopt : majority_on_one_machine(picture_)) {
    limited = make("MajorityOnOneMachine", std::move(*majority));
  }
  put("PlacementLimited", bool(limited), limited.value_or(make("NotLimited", "")));
}

void StatusMaker::put_data_lost() {
  out_.losses = losses_of(picture_, draft_, now_);
  if (!out_.losses.empty()) return put("DataLost", true, make(out_.losses[0].reason, describe_losses(out_.losses)));
  // An older operator wrote the condition alone.
  const Condition* before = memory_.condition("DataLost");
  if (before && before->status == ConditionStatus::kTrue && now_ - before->last_transition < kDataLostShown) {
    out_.conditions.push_back(*before);
    return;
  }
  put("DataLost", false, make("NothingLost", ""));
}

void StatusMaker::put_revision() {
  const Reason pending = rollout_pending(picture_, draft_);
  put("RolloutPending", bool(pending), pending.value_or(make("NewestRevision", "")));
  put_hold("RolloutBlocked", draft_.rollout_blocked);
}

void StatusMaker::put_paused() {
  const bool paused = picture_.desired.spec.paused;
  put("Paused", paused, paused ? make("Asked", "spec.paused is set: nothing is changed") : make("NotPaused", ""));
}

// In the world's words, each type once; for as long as the world says so.
void StatusMaker::put_troubles() {
  for (const Trouble& trouble : picture_.observed.world.troubles) {
    const auto same = std::ranges::find(out_.conditions, trouble.type, &Condition::type);
    if (same != out_.conditions.end() && same->status == ConditionStatus::kTrue) continue;
    if (same != out_.conditions.end()) out_.conditions.erase(same);
    put(trouble.type, true, make(trouble.reason, trouble.message));
  }
}

// Deployment tools wait while Reconciling is true, and fail at Stalled. So at most one of the two is true.
void StatusMaker::put_change(bool formed, const Reason& unwell, Reason progress) {
  const Reason stall = stall_of(picture_, draft_, out_, now_);
  // The world refuses this step each round.
  if (stall && progress && progress->name == "EnsureShard") progress.reset();
  Reason open = progress ? progress : unwell;
  for (const Reason& blocked : {draft_.scale_in_blocked, draft_.scale_out_blocked, draft_.rollout_blocked}) {
    if (!open) open = blocked;
  }
  const Reason pending = rollout_pending(picture_, draft_);
  const Hold settled = make("Settled", "nothing is to be done");
  const Hold why = stall.value_or(open.value_or(pending.value_or(settled)));
  out_.conditions.insert(out_.conditions.begin() + 1,
                         dated_condition(memory_,
                                         {"Progressing", progress ? ConditionStatus::kTrue : ConditionStatus::kFalse,
                                          progress.value_or(why).name, progress.value_or(why).message},
                                         now_));
  put("Reconciling", open && !stall, why);
  put("Stalled", bool(stall), stall.value_or(make("NotStalled", "")));
  out_.phase = !formed ? Phase::kInitializing : unwell ? Phase::kDegraded : open || stall ? Phase::kReconciling : Phase::kReady;
}

// Commands cannot reach these keys, and a restore or a move by hand has left them behind.
void StatusMaker::put_foreign_keys() {
  for (const Member& member : picture_.members) {
    if (!member.usable() || member.status->foreign_keys == 0 || !picture_.views_equal || picture_.reshaping) continue;
    const NodeStatus& status = *member.status;
    if (picture_.migrates(member.id) || !status.migrating.empty() || !status.importing.empty()) continue;
    return put("ForeignKeys", true,
               make("SlotsOfOthers", fmt::format("{} holds {} keys in slots that other nodes own: no client can read them",
                                                 member.str(), status.foreign_keys)));
  }
}

void StatusMaker::put_one_copy() {
  const auto alone = std::ranges::find(out_.nodes, 1, &NodeSummary::copies);
  if (alone == out_.nodes.end()) return;
  put("OneCopy", true,
      make("NoMember", fmt::format("{} has the only current copy: none of its replicas keeps up, and none can be elected",
                                   picture_.words.place(alone->instance))));
}

// What one wanted member sees of another, as far as it is not as it should be.
std::optional<std::string> ill_seen(const Picture& picture, const Member& viewer, const Member& other) {
  const PeerView* peer = picture.seen_by(viewer, other);
  const auto say = [&](const char* how) { return fmt::format("{} sees {} as {}", viewer.str(), other.str(), how); };
  if (!peer) return say("unknown");
  if (peer->handshake) return say("not yet a member");
  if (peer->failed || peer->suspected) return say("failing");
  if (peer->role != other.status->role || peer->primary != other.status->primary) return say("in another role");
  return std::nullopt;
}

}  // namespace

std::optional<std::string> not_formed(const Picture& picture) {
  if (!picture.all_wanted_answer) return picture.first_silence();
  if (const SlotSet free = picture.unowned(); !free.empty()) return fmt::format("{} slots have no owner", free.size());
  for (const Member& member : picture.members) {
    if (!member.wanted || member.joining) continue;
    const Member* primary = picture.primary_of(member.place.shard);
    if (!primary) return fmt::format("shard {} has no primary", member.place.shard);
    if (!picture.owns_slots(member.id) && member.status->primary != primary->id) {
      return fmt::format("{} does not follow {} yet", member.str(), primary->str());
    }
    for (const Member& other : picture.members) {
      if (!other.wanted || other.joining || other.place == member.place) continue;
      if (auto reason = ill_seen(picture, member, other)) return reason;
    }
  }
  if (!picture.views_agree) return "the nodes do not agree yet who owns each slot";
  return std::nullopt;
}

std::optional<Hold> cross_slot_use(const Picture& picture) {
  std::set<std::string_view> names;
  for (const Member& member : picture.members) {
    if (member.answers())
      names.insert(member.status->cross_slot_commands.begin(), member.status->cross_slot_commands.end());
  }
  if (names.empty()) return std::nullopt;
  return Hold{"InUse", fmt::format("clients send {} with keys of several slots; with more than one primary these take "
                                   "longer, and a few fail with CROSSSLOT (see guccho_cross_slot_commands_total)",
                                   fmt::join(names, ", "))};
}

std::optional<Hold> failing_files(const Picture& picture) {
  for (const Member& member : picture.members) {
    if (!member.answers() || member.status->persistence_error.empty()) continue;
    return Hold{"FilesNotWritten", fmt::format("{}: {}", member.str(), member.status->persistence_error)};
  }
  return std::nullopt;
}

Condition dated_condition(const RedisClusterStatus& memory, Condition condition, UnixMillis now) {
  const Condition* before = memory.condition(condition.type);
  condition.last_transition = before && before->status == condition.status ? before->last_transition : now;
  return condition;
}

bool is_ownerless(const Picture& picture) {
  const World& world = picture.observed.world;
  return (world.has_pods && picture.desired.spec.deletion_protection) ||
         (picture.memory.ownerless && (world.lacks_owners || !world.complete));
}

RedisClusterStatus make_status(const Picture& picture, const Draft& draft, UnixMillis now) {
  return StatusMaker(picture, draft, now).make_all();
}

std::map<InstanceId, Role> roles_of(const Picture& picture) {
  std::map<InstanceId, Role> roles;
  for (const Member& member : picture.members) {
    if (!member.answers()) continue;
    // A new node calls itself a primary until it follows one, and so does a replaced primary until it hears of that.
    const bool leads = picture.owns_slots(member.id) || picture.primary_of(member.place.shard) == &member;
    if (leads || member.status->role == Role::kReplica) roles[member.place] = member.status->role;
  }
  return roles;
}

}  // namespace guccho::ops
