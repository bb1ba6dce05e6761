// A restore or an import begins only where it can destroy nothing. The nodes' marks outlive a lost status.
#include "operator/plan/transfers.h"

#include <fmt/format.h>

#include <algorithm>

#include "operator/model/releases.h"

namespace guccho::ops {
namespace {

using FollowPhase = FollowStatus::Phase;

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
  if (before.is_restoring())
    return is_asked ? news.restore.value_or(RestoreStatus()) : RestoreStatus{RestoreStatus::Phase::kSkipped};
  if (before.restore || !is_asked) return before.restore;
  if (is_brand_new(cluster, observed.world)) return RestoreStatus();
  if (!before.follow && some_node_is(observed, {"awaiting", "restoring"})) return RestoreStatus();
  // The nodes of a cluster without a status may wait for a restore that was begun.
  const bool is_known = every_node_answers(observed) || cluster.status.shards != 0 || observed.world.instances.empty();
  return is_known ? std::optional(RestoreStatus{RestoreStatus::Phase::kSkipped}) : std::nullopt;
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
    return before.follows_in(FollowPhase::kTakenOver, FollowPhase::kTakenOver) ? before.follow : std::nullopt;
  }
  if (before.is_restoring()) return std::nullopt;
  if (is_brand_new(cluster, observed.world)) return in(FollowPhase::kCopying);
  const bool is_whole = some_node_is(observed, {"following", "halted", "complete"});
  if (before.awaits_data() || is_whole || some_node_is(observed, {"copying"})) {
    if (unfilled_owner(observed) != nullptr) return in(FollowPhase::kCopying);
    return is_whole ? in(FollowPhase::kFollowing) : before.follow;
  }
  if (std::ranges::any_of(observed.nodes, [](const auto& node) { return node.second.keys != 0; }))
    return in(FollowPhase::kRefused);
  return every_node_answers(observed) ? in(FollowPhase::kClaiming) : before.follow;
}

}  // namespace

void advance_transfers(RedisCluster& cluster, Observed& observed) {
  World& world = observed.world;
  if (!world.transfers || !world.complete || !has_live_settings(cluster)) return;
  const TransferNews& news = *world.transfers;
  TransfersStatus& status = cluster.status.transfers;
  if (news.backup) status.backup = news.backup;
  if (status.backup && !cluster.spec.transfers.backup) status.backup->due.reset();
  if (!cluster.spec.paused) {
    status.restore = next_restore(cluster, observed, news);
    status.follow = next_follow(cluster, observed, news);
  }
  world.troubles.insert(world.troubles.end(), news.troubles.begin(), news.troubles.end());
  if (status.follows_in(FollowPhase::kRefused, FollowPhase::kRefused)) {
    world.troubles.push_back(
        {"FollowRefused", "HasKeys",
         "the cluster has keys of its own, which an import would delete. Remove spec.follow, or make a new cluster"});
  }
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
