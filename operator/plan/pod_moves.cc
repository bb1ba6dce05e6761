// Chooses a pod that moves to another machine. Either one machine has two copies of a shard, or it has a majority of
// the voters and no hand-over helps. replacement.h does the move.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <ranges>
#include <set>

#include "node/base/crc.h"
#include "operator/model/releases.h"
#include "operator/plan/handover.h"
#include "operator/plan/rollout.h"
#include "operator/plan/spread.h"

namespace guccho::ops {
namespace {

// A move ends after this time unless a full sync runs.
constexpr Millis kMoveTime = std::chrono::minutes(5);
// The scheduler may bring the pod back to its machine, and each attempt costs two full syncs.
constexpr Millis kRetryWithOtherMachines = std::chrono::minutes(10);
constexpr Millis kRetry = std::chrono::hours(24);

std::string hash_of(const std::map<std::string, std::string>& machines) {
  return fmt::format("{:016x}", crc64(0, fmt::format("{}", fmt::join(std::views::keys(machines), " "))));
}

bool is_in_sync(const Member& member) {
  return member.usable() && member.status->role == Role::kReplica && member.status->in_sync;
}

bool may_try(const std::optional<PodMove>& last, const PodMove& next) {
  if (!last || next.excess < last->excess) return true;
  return next.began - last->began >= (next.machines == last->machines ? kRetry : kRetryWithOtherMachines);
}

// The pods of this shard on the machine, without a successor.
long copies_on(const Picture& picture, int shard, const std::string& machine) {
  return std::ranges::count_if(picture.members_of(shard), [&](const Member& member) {
    return member.place.ordinal < picture.size && member.instance != nullptr && member.instance->host_name == machine;
  });
}

// Whether an open machine that `takes` accepts has no pod of this shard.
bool has_target(const Picture& picture, int shard, const auto& takes) {
  return std::ranges::any_of(std::views::keys(picture.observed.world.open_machines), [&](const std::string& machine) {
    return copies_on(picture, shard, machine) == 0 && takes(machine);
  });
}

// The replicas that share their machine with another copy. Nodes of 0.5.0 stay, since an operator's upgrade restarts no
// node.
std::vector<const Member*> doubled_replicas(const Picture& picture) {
  std::vector<const Member*> doubled;
  for (const Member& member : picture.members) {
    if (!is_in_sync(member) || member.instance->host_name.empty()) continue;
    const std::optional<VersionNumbers> release = version_numbers(member.status->version);
    if (release && *release < VersionNumbers{0, 6, 0}) continue;
    if (copies_on(picture, member.place.shard, member.instance->host_name) > 1) doubled.push_back(&member);
  }
  return doubled;
}

// Where primaries vote: a replica of a crowded machine's primary. Where all vote: a node of that machine, if possible a
// replica.
const Member* voter_to_move(const Picture& picture, const VoterPlacement& placement) {
  const World& world = picture.observed.world;
  std::set<std::string> machines(std::from_range, std::views::keys(world.open_machines));
  machines.insert_range(std::views::keys(placement.by_machine));
  if (machines.size() * placement.most() < placement.total) return nullptr;
  const auto has_room = [&](const std::string& machine) { return placement.on(machine) < placement.most(); };
  const Member* found = nullptr;
  for (const auto& [machine, voters] : placement.by_machine) {
    if (voters.size() <= placement.most()) continue;
    for (const Member* voter : voters) {
      if (!has_target(picture, voter->place.shard, has_room)) continue;
      if (is_in_sync(*voter)) return voter;
      const Member* replica = successor_of(picture, *voter, [](const Member&) { return true; });
      if (replica != nullptr && found == nullptr) found = placement.all_vote ? voter : replica;
    }
  }
  return found;
}

void begin(const Picture& picture, Draft& draft, UnixMillis now) {
  const World& world = picture.observed.world;
  // An extra pod may hide the excess that a failed attempt has left.
  if (picture.memory.extra_replica || !picture.memory.replacements.empty() || !world.left_storage.empty() ||
      std::ranges::any_of(picture.members, [](const Member& member) { return !member.wanted; }) || not_formed(picture))
    return;
  std::optional<VoterPlacement> placement = placement_of_voters(picture);
  if (placement && (placement->excess() == 0 || nodes_spread_their_voters(picture))) placement.reset();
  const std::vector<const Member*> doubled = doubled_replicas(picture);
  const size_t excess = doubled.size() + (placement ? placement->excess() : 0);
  if (excess == 0) return draft.pod_move.reset();
  if (!world.has_pods || !spreads_pods(picture.desired) || !is_at_peace(picture, draft)) return;
  const auto movable = std::ranges::find_if(doubled, [&](const Member* member) {
    return has_target(picture, member->place.shard, [](const std::string&) { return true; });
  });
  const Member* pod = movable != doubled.end() ? *movable : placement ? voter_to_move(picture, *placement) : nullptr;
  // With OnDelete its shard may have a newer revision, which only a person puts into force.
  if (pod == nullptr || pod->instance->revision != revision_of(picture.desired)) return;
  if (!keys_set_aside_at(picture, *pod).empty()) return;
  const PodMove move{.place = pod->place,
                     .run = pod->instance->incarnation,
                     .began = now,
                     .machines = hash_of(world.open_machines),
                     .excess = static_cast<int>(excess),
                     .over = false};
  if (may_try(draft.pod_move, move)) draft.pod_move = move;
}

bool is_over(const Picture& picture, const PodMove& move, UnixMillis now) {
  const Member* pod = picture.at(move.place);
  if (pod == nullptr || !pod->wanted || pod->instance == nullptr || pod->instance->incarnation != move.run) return true;
  if (!spreads_pods(picture.desired) || picture.reshaping || pod->instance->revision != revision_of(picture.desired))
    return true;
  // The scheduler has found no better machine for the successor, so it would find none for the pod either.
  const Member* successor = picture.at({move.place.shard, picture.size});
  if (successor != nullptr && successor->answers() &&
      copies_on(picture, move.place.shard, successor->instance->host_name) != 0)
    return true;
  const bool syncs = std::ranges::any_of(picture.members_of(move.place.shard), [](const Member& member) {
    return member.answers() && (member.status->loading || member.status->link == ReplicationLink::kSyncing);
  });
  return !syncs && now - move.began >= kMoveTime;
}

}  // namespace

void move_pods(const Picture& picture, Draft& draft, UnixMillis now) {
  if (!picture.observed.world.complete) return;
  if (!draft.pod_move || draft.pod_move->over) return begin(picture, draft, now);
  draft.pod_move->over = is_over(picture, *draft.pod_move, now);
}

}  // namespace guccho::ops
