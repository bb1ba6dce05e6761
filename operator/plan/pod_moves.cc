// One machine has a majority of the voters, and no hand-over helps: a replica's pod is deleted, so that the scheduler
// puts the next one on an emptier machine. A shard's only replica first gets a second one beside it. That one starts on
// the same machine, since the scheduler keeps the pods of a shard apart, and the empty machine must stay attractive.
#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "node/base/crc.h"
#include "operator/plan/handover.h"
#include "operator/plan/incomplete.h"
#include "operator/plan/rollout.h"
#include "operator/plan/spread.h"

namespace guccho::ops {
namespace {

// A move ends after this time unless a full sync runs.
constexpr Millis kMoveTime = std::chrono::minutes(5);
// The scheduler may bring the pod back to its machine, and each attempt costs two full syncs.
constexpr Millis kRetryWithOtherMachines = std::chrono::minutes(10);
constexpr Millis kRetry = std::chrono::hours(24);

std::string hash_of(const std::vector<std::string>& machines) {
  return fmt::format("{:016x}", crc64(0, fmt::format("{}", fmt::join(machines, " "))));
}

bool is_in_sync(const Member& member) {
  return member.usable() && member.status->role == Role::kReplica && member.status->in_sync;
}

bool may_try(const std::optional<PodMove>& last, const PodMove& next) {
  if (!last || next.excess < last->excess) return true;
  return next.began - last->began >= (next.machines == last->machines ? kRetry : kRetryWithOtherMachines);
}

// A machine that may have one more voter, and has no pod of this shard.
bool has_target(const Picture& picture, const VoterPlacement& placement, int shard) {
  std::set<std::string> taken;
  for (const Member& member : picture.members) {
    if (member.place.shard == shard && member.instance != nullptr) taken.insert(member.instance->host_name);
  }
  return std::ranges::any_of(picture.observed.world.open_machines, [&](const std::string& machine) {
    return !taken.contains(machine) && placement.on(machine) < placement.most();
  });
}

// Where primaries vote: a replica of a crowded machine's primary. Where all vote: a node of that machine, if possible a
// replica.
const Member* pod_to_move(const Picture& picture, const VoterPlacement& placement) {
  const Member* found = nullptr;
  for (const auto& [machine, voters] : placement.by_machine) {
    if (voters.size() <= placement.most()) continue;
    for (const Member* voter : voters) {
      if (!has_target(picture, placement, voter->place.shard)) continue;
      if (is_in_sync(*voter)) return voter;
      const Member* replica = successor_of(picture, *voter, [](const Member&) { return true; });
      if (replica != nullptr && found == nullptr) found = placement.all_vote ? voter : replica;
    }
  }
  return found;
}

void begin(const Picture& picture, Draft& draft, UnixMillis now) {
  const auto placement = placement_of_voters(picture);
  if (!placement) return;
  if (placement->excess() == 0 || nodes_spread_their_voters(picture)) return draft.pod_move.reset();
  if (!spreads_pods(picture.desired) || picture.memory.extra_replica || !is_at_peace(picture, draft)) return;
  const World& world = picture.observed.world;
  std::set<std::string> machines(world.open_machines.begin(), world.open_machines.end());
  for (const auto& [machine, voters] : placement->by_machine) machines.insert(machine);
  const bool leaves = std::ranges::any_of(picture.members, [](const Member& member) { return !member.wanted; });
  if (machines.size() * placement->most() < placement->total || leaves || !world.left_storage.empty()) return;
  const Member* pod = pod_to_move(picture, *placement);
  // With OnDelete its shard may have a newer revision, which only a person puts into force.
  if (pod == nullptr || pod->instance->revision != revision_of(picture.desired)) return;
  const PodMove move{.place = pod->place,
                     .run = pod->instance->incarnation,
                     .began = now,
                     .machines = hash_of(world.open_machines),
                     .excess = static_cast<int>(placement->excess()),
                     .over = false};
  if (!may_try(draft.pod_move, move)) return;
  if (is_in_sync(*pod)) {
    draft.pod_move = move;
  } else if (const Member* heir = successor_of(picture, *pod, [](const Member&) { return true; })) {
    if (!catching_up(picture, *heir)) draft.add(Failover{heir->at(), FailoverMode::kGraceful, std::nullopt});
  }
}

bool is_over(const Picture& picture, const PodMove& move, const Member* pod, UnixMillis now) {
  if (pod == nullptr || !pod->wanted || pod->instance == nullptr || picture.owns_slots(pod->id)) return true;
  if (pod->instance->incarnation != move.run && is_in_sync(*pod)) return true;
  if (!spreads_pods(picture.desired) || picture.reshaping) return true;
  if (!pod->instance->absent && pod->instance->revision != revision_of(picture.desired)) return true;
  const bool syncs = std::ranges::any_of(picture.members, [&](const Member& member) {
    return member.place.shard == move.place.shard && member.answers() &&
           (member.status->loading || member.status->link == ReplicationLink::kSyncing);
  });
  return !syncs && now - move.began >= kMoveTime;
}

// Returns the machine that the shard's next pod must start on; empty: any.
std::string go_on(const Picture& picture, const Member& pod, Draft& draft) {
  const int shard = pod.place.shard;
  if (pod.instance->incarnation != draft.pod_move->run || !is_in_sync(pod)) return "";
  const bool is_steered = picture.observed.world.steered.contains(shard);
  if (picture.size == 2) {
    const Member* extra = picture.at({shard, picture.size});
    if (extra == nullptr || extra->instance == nullptr || extra->instance->absent) {
      // A required anti-affinity would keep the extra pod off that machine.
      const bool steers = !picture.desired.spec.placement.required;
      if (is_steered || !steers) draft.extra_replica = shard;
      return steers ? pod.instance->host_name : "";
    }
  }
  const bool keeps_a_replica = std::ranges::any_of(picture.followers(pod.status->primary), [&](const Member* other) {
    return other != &pod && other->wanted && is_in_sync(*other) &&
           std::holds_alternative<Running>(other->instance->life);
  });
  if (keeps_a_replica && !is_steered && std::holds_alternative<Running>(pod.instance->life) &&
      is_at_peace(picture, draft)) {
    draft.add(restart_of(picture, pod, pod.instance->revision, Restart::Why::kMove));
  }
  return "";
}

}  // namespace

void move_pods(const Picture& picture, Draft& draft, UnixMillis now) {
  if (!picture.observed.world.complete) return;
  std::map<int, std::string> steered;
  if (!draft.pod_move || draft.pod_move->over) {
    begin(picture, draft, now);
  } else if (const Member* pod = picture.at(draft.pod_move->place); is_over(picture, *draft.pod_move, pod, now)) {
    draft.pod_move->over = true;
    draft.extra_replica.reset();
  } else if (std::string machine = go_on(picture, *pod, draft); !machine.empty()) {
    steered[pod->place.shard] = std::move(machine);
  }
  for (const auto& [shard, machine] : picture.observed.world.steered) steered.try_emplace(shard, "");
  for (const auto& [shard, machine] : steered) {
    const auto present = picture.observed.world.steered.find(shard);
    if (present == picture.observed.world.steered.end() || present->second != machine) draft.add(Steer{shard, machine});
  }
}

}  // namespace guccho::ops
