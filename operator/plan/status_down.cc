// Shards that wait for a person: the cause that their nodes report, and the command that ends the wait.
#include <fmt/format.h>

#include <algorithm>

#include "operator/plan/behaviours.h"
#include "operator/plan/lost_machines.h"

namespace guccho::ops {
namespace {

// A container that has crashed is back by then, and the operator has given the orders for which it has proof.
constexpr Millis kSelfHealingTime{30'000};

enum class Remedy : uint8_t { kInspect, kForce, kTakeover, kForget };

struct KnownWait {
  std::string_view reason;
  std::string_view cause;  // follows the node's name
  Remedy remedy;
};

// The first row stands for every other reason. The replica may be yielding to a better copy, so no command may force
// it.
constexpr KnownWait kKnownWaits[] = {
    {"NotElected", "has lost its primary, and is not elected", Remedy::kInspect},
    {"NoMajority", "reaches no majority of the voters", Remedy::kTakeover},
    {"NoAutomaticFailover", "has lost its primary, and fewer than three nodes vote", Remedy::kTakeover},
    {"VotesForgotten", "has lost its primary and its own state file", Remedy::kTakeover},
    {"NoMember", "has lost its primary, and may lack acknowledged writes", Remedy::kForce},
    {"NoData", "has lost its primary, and holds none of its data", Remedy::kForce},
    {"DataAgeUnknown", "has lost its primary, and holds only the data of its own files", Remedy::kForce},
    {"CopyTooOld", "has lost its primary, and was disconnected from it for too long", Remedy::kForce},
    {"CopyOutdated", "has lost its primary, and lacks the keys of slots that have moved to its shard", Remedy::kForce},
    {"FilesOutdated", "has started from outdated files, and waits for a replica with a better copy", Remedy::kForce},
    {"AwaitingReplica", "has started without all its data, and waits for a replica that may have it", Remedy::kForce},
    {"ReplicaDiverged", "has lost its primary, and could not apply one of its writes", Remedy::kForce},
    {"FailoverOff", "has lost its primary, and has cluster-replica-no-failover set", Remedy::kForce},
    {"VoterInDoubt", "needs the vote of a primary that a failed replica may have replaced", Remedy::kForget},
    {"ClaimOpen", "has lost its primary during a slot move that cannot be decided", Remedy::kForget},
    {"MoveUndecided", "has offered slots, and the voters cannot decide on them", Remedy::kForget},
    {"NoLease", "may have been replaced, since the voters grant it no lease", Remedy::kForget},
    {"StateNotSaved", "cannot write its state file", Remedy::kInspect},
    {"AofNotWritten", "has no replica on another machine, and cannot sync its AOF", Remedy::kInspect},
    {"RosterUnconfirmed", "holds its replies until the voters confirm its in-sync replicas", Remedy::kForget},
};

const KnownWait& wait_of(const Member& member) {
  const auto* known = std::ranges::find(kKnownWaits, member.status->shard_waits, &KnownWait::reason);
  return known != std::end(kKnownWaits) ? *known : kKnownWaits[0];
}

// Forgetting a node that owns slots would give its data up.
std::vector<std::string> commands_to_forget_failed(const Picture& picture, const Member& at) {
  std::vector<std::string> commands;
  for (const PeerView* peer : at.status->peers.entries()) {
    if (!(peer->failed || peer->suspected) || picture.by_id(peer->id) != nullptr || picture.owns_slots(peer->id))
      continue;
    commands.push_back(picture.words.command_for_all(at.place, "CLUSTER FORGET " + peer->id.str()));
  }
  return commands;
}

std::string command_for(const Picture& picture, const Member& at) {
  const Remedy remedy = wait_of(at).remedy;
  if (remedy == Remedy::kInspect) return picture.words.command(at.place, "INFO guccho");
  // With proof that the missing nodes have ended, their pods can start elsewhere, and the operator can act. That may
  // save the writes which the commands below give up. Only the remedy kForce depends on no voter of another shard.
  const auto lost = lost_machines(picture, remedy == Remedy::kForce ? std::optional(at.place.shard) : std::nullopt);
  if (!lost.empty()) return out_of_service_command(lost);
  if (remedy != Remedy::kForget && (at.status->role == Role::kReplica || at.status->awaiting_data)) {
    const char* order = remedy == Remedy::kForce ? "FORCE" : "TAKEOVER";
    return picture.words.command(at.place, fmt::format("CLUSTER FAILOVER {} ACCEPT-LOSS", order));
  }
  std::vector<std::string> commands = commands_to_forget_failed(picture, at);
  if (commands.empty()) return picture.words.command(at.place, "CLUSTER NODES");
  if (remedy == Remedy::kTakeover) commands.push_back(picture.words.command(at.place, "CLUSTER FAILOVER TAKEOVER"));
  return fmt::format("{}", fmt::join(commands, "; "));
}

// Returns the owner if it answers, else its replica with the most data, or null.
const Member* speaker_for(const Picture& picture, const NodeId& owner) {
  if (const Member* member = picture.by_id(owner)) return member;
  const std::vector<const Member*> replicas = picture.followers(owner);
  const auto is_worse = [&](const Member* one, const Member* other) { return has_better_copy(picture, *other, *one); };
  return replicas.empty() ? nullptr : std::ranges::max(replicas, is_worse);
}

// Only the loss of the shard's data can end this wait, so the command shows the missing node instead.
std::optional<DownShard> without_any_copy(const Picture& picture, const NodeId& owner) {
  const NodeSummary* before = picture.remembered(owner);
  const auto misses_it = [&](const Member* viewer) {
    const PeerView* peer = picture.seen_by(*viewer, owner);
    return !peer->linked || peer->failed;
  };
  if (before == nullptr || !std::ranges::all_of(picture.knowing(owner), misses_it)) return std::nullopt;
  const std::string name = picture.words.place(before->instance);
  const auto lost = lost_machines(picture, before->instance.shard);
  return DownShard{before->instance.shard, "NoCopy", fmt::format("neither {} nor a replica of it answers", name),
                   !lost.empty() ? out_of_service_command(lost)
                   : picture.observed.world.has_pods
                       ? fmt::format("kubectl describe pod -n {} {}", picture.desired.key.namespace_name, name)
                       : "guccho status"};
}

}  // namespace

std::string cause_of_wait(const Member& member) {
  return fmt::format("{} {}", member.str(), wait_of(member).cause);
}

std::vector<DownShard> down_shards(const Picture& picture, const Draft& draft, UnixMillis now) {
  const Condition* ready = picture.memory.condition("Ready");
  const bool has_lasted =
      ready != nullptr && ready->status == ConditionStatus::kFalse && now - ready->last_transition >= kSelfHealingTime;
  if (!picture.formed_before || !has_lasted || draft.majority_order_due) return {};
  std::vector<DownShard> without_primary;
  std::vector<DownShard> with_primary;
  for (const auto& [owner, slots] : picture.owned()) {
    const Member* speaker = speaker_for(picture, owner);
    if (speaker == nullptr) {
      if (auto down = without_any_copy(picture, owner)) without_primary.push_back(std::move(*down));
    } else if (speaker->has_loaded() && !speaker->status->shard_waits.empty()) {
      (speaker->id == owner ? with_primary : without_primary)
          .push_back({speaker->place.shard, std::string(wait_of(*speaker).reason), cause_of_wait(*speaker),
                      command_for(picture, *speaker)});
    }
  }
  // A running primary often waits only for the votes of the lost ones, so a person must replace those first.
  std::vector<DownShard>& first = without_primary.empty() ? with_primary : without_primary;
  std::ranges::sort(first, {}, &DownShard::shard);
  first.erase(std::ranges::unique(first, {}, &DownShard::shard).begin(), first.end());
  return std::move(first);
}

Hold describe_down_shards(const std::vector<DownShard>& shards) {
  const DownShard& first = shards.front();
  const std::string others =
      shards.size() > 1 ? fmt::format(" (and {} more in status.shardsDown)", shards.size() - 1) : "";
  const bool changes_cluster = first.command.contains("CLUSTER FAILOVER") || first.command.contains("CLUSTER FORGET");
  const char* lead = changes_cluster ? "If they have stopped for good, and you accept the loss of their last writes"
                                     : "This command shows more";
  if (first.command.starts_with("kubectl taint")) lead = "If each Node in this command is powered off, say so";
  return {first.reason, fmt::format("shard {} is down{}: {}. Bring the missing nodes back. {}: {}", first.shard, others,
                                    first.cause, lead, first.command)};
}

}  // namespace guccho::ops
