// A restore or an import begins only where it can destroy nothing. The nodes' marks outlive a lost status.
#include "operator/plan/transfers.h"

#include <fmt/format.h>

#include <algorithm>

#include "node/base/crc.h"
#include "operator/plan/standby.h"

namespace guccho::ops {
namespace {

using FollowPhase = FollowStatus::Phase;

constexpr int64_t kLongestManualLagSeconds = 30;

bool is_brand_new(const RedisCluster& cluster, const World& world) {
  return cluster.status.shards == 0 && world.instances.empty() && world.left_storage.empty() &&
         world.unused_claims.empty();
}

bool some_node_is(const Observed& observed, std::initializer_list<std::string_view> states) {
  return std::ranges::any_of(observed.nodes,
                             [&](const auto& node) { return std::ranges::count(states, node.second.intake) != 0; });
}

bool every_node_answers(const Observed& observed) {
  return !observed.nodes.empty() && observed.nodes.size() == observed.world.instances.size();
}

bool some_node_has_keys(const Observed& observed) {
  return std::ranges::any_of(observed.nodes, [](const auto& node) { return node.second.keys != 0; });
}

// No Job runs before the cluster has formed, so all that the nodes hold until then is older than this status.
bool is_first_look(const RedisCluster& cluster, const Observed& observed) {
  const Condition* formed = cluster.status.condition("ClusterFormed");
  return formed != nullptr && formed->status != ConditionStatus::kTrue && cluster.status.losses.empty() &&
         every_node_answers(observed) &&
         std::ranges::none_of(observed.nodes, [](const auto& node) { return node.second.loading; });
}

// As when a tool has brought the StatefulSets back without their data.
bool has_only_blank_nodes(const RedisCluster& cluster, const Observed& observed) {
  return cluster.status.shards == 0 && every_node_answers(observed) &&
         std::ranges::all_of(observed.nodes, [](const auto& node) {
           return node.second.slots.empty() && node.second.keys == 0 && !node.second.loading;
         });
}

const NodeStatus* unfilled_owner(const Observed& observed) {
  for (const auto& [place, node] : observed.nodes) {
    if (node.role == Role::kPrimary && !node.slots.empty() && node.lacks_intake()) return &node;
  }
  return nullptr;
}

std::optional<RestoreStatus> next_restore(const RedisCluster& cluster, const Observed& observed,
                                          const TransferNews& news) {
  const TransfersStatus& before = cluster.status.transfers;
  const bool is_asked = cluster.spec.transfers.restore.has_value();
  if (before.is_restoring()) {
    const bool brings_keys = is_first_look(cluster, observed) && some_node_has_keys(observed) &&
                             !some_node_is(observed, {"restoring", "complete"});
    if (!is_asked || brings_keys) return RestoreStatus{RestoreStatus::Phase::kSkipped};
    return news.restore.value_or(RestoreStatus());
  }
  if (before.restore || !is_asked) return before.restore;
  if (is_brand_new(cluster, observed.world) || has_only_blank_nodes(cluster, observed)) return RestoreStatus();
  if (!before.follow && some_node_is(observed, {"awaiting", "restoring"})) return RestoreStatus();
  // The nodes of a cluster without a status may wait for a restore that was begun.
  const bool is_known = every_node_answers(observed) || cluster.status.shards != 0 || observed.world.instances.empty();
  return is_known ? std::optional(RestoreStatus{RestoreStatus::Phase::kSkipped}) : std::nullopt;
}

std::string checksum_of_restore(const RestoreSpec& spec) {
  const std::string text = fmt::format("{}/{}/{}/{}/{}/{}/{}", spec.store_name, spec.namespace_name, spec.cluster,
                                       spec.backup, spec.at, spec.may_start_empty, spec.skips_modules);
  return fmt::format("{:016x}", crc64(0, text));
}

std::optional<FollowStatus> next_follow(const RedisCluster& cluster, const Observed& observed,
                                        const TransferNews& news) {
  const TransfersStatus& before = cluster.status.transfers;
  const auto in = [](FollowPhase phase) { return std::optional(FollowStatus{phase}); };
  // A takeover is never taken back, since it may have removed marks already.
  if (before.follows_in(FollowPhase::kTakingOver, FollowPhase::kTakingOver)) {
    return news.takeover ? FollowStatus{FollowPhase::kTakenOver, news.takeover} : before.follow;
  }
  if (!cluster.spec.transfers.follow) {
    if (before.follows_in(FollowPhase::kClaiming, FollowPhase::kFollowing)) return in(FollowPhase::kTakingOver);
    // A standby that is made again without the field cuts over, as if the field had been removed.
    if (!before.follow && !before.is_restoring() && is_first_look(cluster, observed) && is_abandoned_copy(observed))
      return in(FollowPhase::kTakingOver);
    return before.follows_in(FollowPhase::kTakenOver, FollowPhase::kTakenOver) ? before.follow : std::nullopt;
  }
  if (before.is_restoring()) return std::nullopt;
  if (is_brand_new(cluster, observed.world)) return in(FollowPhase::kCopying);
  const bool is_whole = some_node_is(observed, {"following", "halted", "complete"});
  const bool is_marked = is_whole || some_node_is(observed, {"copying"});
  if (!is_marked && is_first_look(cluster, observed) && some_node_has_keys(observed)) return in(FollowPhase::kRefused);
  if (before.awaits_data() || is_marked) {
    if (unfilled_owner(observed) != nullptr) return in(FollowPhase::kCopying);
    return is_whole ? in(FollowPhase::kFollowing) : before.follow;
  }
  if (some_node_has_keys(observed)) return in(FollowPhase::kRefused);
  return every_node_answers(observed) ? in(FollowPhase::kClaiming) : before.follow;
}

// A person may run `guccho import` against a cluster without spec.follow, and its lag then stays small.
bool is_unattended_copy(const RedisCluster& cluster, const Observed& observed) {
  const std::optional<StandbyStatus> standby = standby_of(observed);
  return standby && standby->state != "Copying" && !cluster.spec.transfers.follow &&
         !cluster.status.transfers.awaits_data() && standby->lag_seconds.value_or(INT64_MAX) > kLongestManualLagSeconds;
}

News restore_event(const RedisCluster& cluster, const RestoreStatus& ended) {
  const std::optional<RestoreSpec>& spec = cluster.spec.transfers.restore;
  if (!spec) return {true, "RestoreSkipped", "spec.bootstrap was removed before the restore ended"};
  if (!ended.checkpoint.empty())
    return {false, "Restored", fmt::format("restored {} keys as of the checkpoint {}", ended.keys, ended.checkpoint)};
  if (ended.phase == RestoreStatus::Phase::kRestored)
    return {false, "Restored", fmt::format("restored {} keys from the backup {}", ended.keys, ended.backup)};
  if (ended.phase == RestoreStatus::Phase::kSkipped)
    return {false, "RestoreSkipped", "the cluster has run before, and keeps the keys that it has"};
  return {true, "StartedEmpty",
          fmt::format("the cluster starts empty: RedisBackupStore {} has no file in {}/{}", spec->store_name,
                      spec->namespace_name.empty() ? cluster.key.namespace_name : spec->namespace_name,
                      spec->cluster.empty() ? cluster.key.name : spec->cluster)};
}

std::vector<News> transfer_events(const RedisCluster& cluster, const TransfersStatus& before) {
  const TransfersStatus& now = cluster.status.transfers;
  std::vector<News> out;
  if (now.restore && !now.is_restoring()) {
    if (!before.restore || before.is_restoring()) {
      out.push_back(restore_event(cluster, *now.restore));
    } else if (!before.restore->asked.empty() && before.restore->asked != now.restore->asked) {
      out.push_back({true, "RestoreSkipped",
                     "the edit of spec.bootstrap.restore is ignored, since the cluster has run before. To restore "
                     "other data, make a new RedisCluster"});
    }
  }
  if (now.follow != before.follow && now.follows_in(FollowPhase::kTakenOver, FollowPhase::kTakenOver)) {
    const bool is_complete = now.follow->complete == true;
    out.push_back({!is_complete, "TakenOver",
                   is_complete ? "the cutover has ended with every write of the source"
                               : "the cutover has ended, and the copy may lack the source's last writes"});
  }
  return out;
}

}  // namespace

std::vector<News> advance_transfers(RedisCluster& cluster, Observed& observed) {
  World& world = observed.world;
  if (!world.transfers || !world.complete) return {};
  const TransferNews& news = *world.transfers;
  TransfersStatus& status = cluster.status.transfers;
  const TransfersStatus before = status;
  if (news.backup) status.backup = news.backup;
  if (news.proven_jobs) status.proven_jobs = *news.proven_jobs;
  if (status.backup && !cluster.spec.transfers.backup) status.backup->due.reset();
  if (!cluster.spec.paused) {
    status.restore = next_restore(cluster, observed, news);
    if (status.restore && cluster.spec.transfers.restore) {
      status.restore->asked = checksum_of_restore(*cluster.spec.transfers.restore);
    }
    status.follow = next_follow(cluster, observed, news);
  }
  world.troubles.insert(world.troubles.end(), news.troubles.begin(), news.troubles.end());
  if (status.follows_in(FollowPhase::kRefused, FollowPhase::kRefused)) {
    world.troubles.push_back(
        {"FollowRefused", "HasKeys",
         "the cluster has keys of its own, which an import would delete. Remove spec.follow, or make a new cluster"});
  }
  if (!before.awaits_data() && is_unattended_copy(cluster, observed)) {
    world.troubles.push_back({"ReadOnlyCopy", "NoCutover",
                              "the nodes hold a copy of another server and refuse writes, but spec.follow is not set. "
                              "Set it to follow again, "
                              "or run `guccho takeover --force` to accept writes"});
  }
  return transfer_events(cluster, before);
}

std::optional<UnixMillis> last_loss_of(const RedisClusterStatus& status) {
  if (!status.losses.empty()) return std::ranges::max_element(status.losses, {}, &ShardLoss::noticed)->noticed;
  if (status.transfers.last_loss) return status.transfers.last_loss;
  std::optional<UnixMillis> newest;
  for (const NodeSummary& node : status.nodes) newest = std::max(newest, node.last_loss);
  return newest;
}

std::optional<Hold> awaited_data(const RedisCluster& cluster, const Observed& observed) {
  const TransfersStatus& status = cluster.status.transfers;
  if (status.is_restoring()) return Hold{"Restoring", "the backup is not restored yet"};
  const NodeStatus* owner = unfilled_owner(observed);
  if (owner == nullptr && !status.follows_in(FollowPhase::kCopying, FollowPhase::kCopying)) return std::nullopt;
  if (owner != nullptr && owner->intake == "restoring") return Hold{"Restoring", "a restore has not ended"};
  return Hold{"AwaitingData", "a restore or an import has not filled all shards"};
}

std::optional<Hold> running_transfer(const RedisCluster& cluster, const Observed& observed) {
  const TransfersStatus& status = cluster.status.transfers;
  const auto stops_it = [](const Trouble& trouble) {
    return trouble.type == "RestoreFailing" || trouble.type == "FollowFailing";
  };
  if (std::ranges::any_of(observed.world.troubles, stops_it)) return std::nullopt;
  if (status.is_restoring()) return Hold{"Restoring", "the backup is being restored"};
  if (status.follows_in(FollowPhase::kClaiming, FollowPhase::kCopying))
    return Hold{"Copying", "the source's keys are being copied"};
  if (status.follows_in(FollowPhase::kTakingOver, FollowPhase::kTakingOver))
    return Hold{"TakingOver", "the import catches up and ends"};
  return std::nullopt;
}

}  // namespace guccho::ops
