// The Jobs of spec.bootstrap.restore and spec.follow. plan/transfers decides the phases.
#include <fmt/format.h>

#include "operator/backend/kubernetes/json_path.h"
#include "operator/backend/kubernetes/transfers/passes.h"

namespace guccho::ops::kubernetes {
namespace {

using ImportPhase = FollowStatus::Phase;

constexpr double kLongestLagSeconds = 30;

ObjectKey intake_job_key(const RedisCluster& cluster, std::string_view kind) {
  return {cluster.key.namespace_name, transfer_job_name(cluster, kind)};
}

void keep_restore(Workshop& shop, const RedisCluster& cluster, const RestoreSpec& restore, TransferNews& news) {
  const kube::Object store = shop.store({cluster.key.namespace_name, restore.store_name});
  if (!store) {
    return news.troubles.push_back(
        {"RestoreFailing", "StoreMissing", fmt::format("there is no RedisBackupStore {}", restore.store_name)});
  }
  if (!holds_true(cluster, "ClusterFormed")) return;
  const JobOutcome outcome = shop.run(restore_job(cluster, restore, *store, shop.user), true);
  if (!outcome.problem.empty()) news.troubles.push_back({"RestoreFailing", "JobFails", outcome.problem});
  news.restore = {.progress = shop.news_of(cluster.key.namespace_name, outcome).progress};
  if (outcome.phase != JobOutcome::Phase::kSucceeded) return;
  const json& keys = member_at(outcome.result, {"keys"});
  const bool found_none = string_at(outcome.result, {"outcome"}) == "NoBackup";
  news.restore = {.phase = found_none ? RestoreStatus::Phase::kStartedEmpty : RestoreStatus::Phase::kRestored,
                  .backup = string_at(outcome.result, {"id"}),
                  .keys = keys.is_number_unsigned() ? keys.get<uint64_t>() : 0};
}

void keep_following(Workshop& shop, const RedisCluster& cluster, const FollowSpec& follow, TransferNews& news) {
  if (!holds_true(cluster, "ClusterFormed")) return;
  const JobOutcome outcome = shop.run(follow_job(cluster, follow, shop.user), true);
  const JobNews told = shop.news_of(cluster.key.namespace_name, outcome);
  if (!outcome.problem.empty()) {
    news.troubles.push_back({"FollowFailing", "JobFails", outcome.problem});
  } else if (outcome.phase == JobOutcome::Phase::kSucceeded) {
    news.troubles.push_back({"FollowFailing", "Ended",
                             "the import has ended, as it does where PSYNC is refused, so the copy gets no more "
                             "writes. Remove spec.follow to take over"});
  } else if (told.lag_seconds > kLongestLagSeconds) {
    news.troubles.push_back(
        {"FollowFailing", "Behind", fmt::format("the copy is more than {} s old. {}", kLongestLagSeconds, told.note)});
  }
}

// The import goes on meanwhile, since the takeover waits for it.
void keep_takeover(Workshop& shop, const RedisCluster& cluster, TransferNews& news) {
  const JobOutcome outcome = shop.run(takeover_job(cluster, shop.user), true);
  if (!outcome.problem.empty()) news.troubles.push_back({"FollowFailing", "TakeoverFails", outcome.problem});
  if (outcome.phase != JobOutcome::Phase::kSucceeded) return;
  shop.remove_job(intake_job_key(cluster, "follow"), cluster.uid);
  news.takeover = member_at(outcome.result, {"complete"}) == true;
}

}  // namespace

bool holds_true(const RedisCluster& cluster, std::string_view condition) {
  const Condition* found = cluster.status.condition(condition);
  return found != nullptr && found->status == ConditionStatus::kTrue;
}

void keep_intake(Workshop& shop, const RedisCluster& cluster, TransferNews& news) {
  const TransfersSpec& spec = cluster.spec.transfers;
  const TransfersStatus& status = cluster.status.transfers;
  const auto remove = [&](std::string_view kind) { shop.remove_job(intake_job_key(cluster, kind), cluster.uid); };
  status.is_restoring() && spec.restore ? keep_restore(shop, cluster, *spec.restore, news) : remove("restore");
  if (status.follows_in(ImportPhase::kTakingOver, ImportPhase::kTakingOver)) return keep_takeover(shop, cluster, news);
  remove("takeover");
  if (!status.follows_in(ImportPhase::kClaiming, ImportPhase::kFollowing)) return remove("follow");
  if (spec.follow) keep_following(shop, cluster, *spec.follow, news);
}

}  // namespace guccho::ops::kubernetes
