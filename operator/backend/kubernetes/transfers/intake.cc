// The Jobs of spec.bootstrap.restore and spec.follow. plan/transfers decides the phases.
#include <fmt/format.h>

#include <algorithm>

#include "operator/backend/kubernetes/json_path.h"
#include "operator/backend/kubernetes/transfers/passes.h"

namespace guccho::ops::kubernetes {
namespace {

using ImportPhase = FollowStatus::Phase;

constexpr double kLongestLagSeconds = 30;

ObjectKey intake_job_key(const RedisCluster& cluster, std::string_view kind) {
  return {cluster.key.namespace_name, transfer_job_name(cluster, kind)};
}

// Without status.live, a new Job may be wrong about TLS, and would be replaced in the middle of its work.
bool is_reachable(const RedisCluster& cluster) {
  return holds_true(cluster, "ClusterFormed") && cluster.status.live;
}

// The program's error names a flag, but the user has a field.
Trouble intake_trouble(const char* type, std::string_view field, const std::string& problem) {
  if (problem.contains("--accept-rewind "))
    return {type, "SourceRewound", fmt::format("{} (put that name into {}.acceptRewind)", problem, field)};
  std::string message = problem;
  const auto rename = [&message](std::string_view flag, const std::string& name) {
    for (size_t at = message.find(flag); at != std::string::npos; at = message.find(flag, at + 1)) {
      const char next = message[at + flag.size()];
      if (next != '-' && (next < 'a' || next > 'z')) message.replace(at, flag.size(), name);
    }
  };
  rename("--identity", "spec.encryption.identitySecretName of the RedisBackupStore");
  rename("--skip-modules", fmt::format("{}.skipModules", field));
  rename("--id", fmt::format("{}.backup", field));
  rename("--at", fmt::format("{}.at", field));
  return {type, "JobFails", std::move(message)};
}

void keep_restore(Workshop& shop, const RedisCluster& cluster, const RestoreSpec& restore, TransferNews& news) {
  const kube::Object store = shop.store({cluster.key.namespace_name, restore.store_name});
  if (!store) {
    return news.troubles.push_back(
        {"RestoreFailing", "StoreMissing", fmt::format("there is no RedisBackupStore {}", restore.store_name)});
  }
  if (!is_reachable(cluster)) return;
  const JobOutcome outcome = shop.run(restore_job(cluster, restore, *store, shop.options), true);
  if (!outcome.problem.empty())
    news.troubles.push_back(intake_trouble("RestoreFailing", "spec.bootstrap.restore", outcome.problem));
  news.restore = {.progress = shop.news_of(cluster.key.namespace_name, outcome).progress};
  if (outcome.phase != JobOutcome::Phase::kSucceeded) return;
  const std::string& ending = string_at(outcome.result, {"outcome"});
  if (ending == "Restored") {
    const json& keys = member_at(outcome.result, {"keys"});
    news.restore = {.phase = RestoreStatus::Phase::kRestored,
                    .backup = string_at(outcome.result, {"id"}),
                    .keys = keys.is_number_unsigned() ? keys.get<uint64_t>() : 0,
                    .checkpoint = string_at(outcome.result, {"checkpoint"})};
  } else if (ending == "NoBackup") {
    news.restore = {.phase = RestoreStatus::Phase::kStartedEmpty};
  } else if (ending == "HadKeys") {
    news.restore = {.phase = RestoreStatus::Phase::kSkipped};
  } else {
    // The next Job asks the nodes, and changes nothing if they have keys.
    news.troubles.push_back({"RestoreFailing", "NoResult", "the Job has ended without a result, and runs again"});
    shop.remove_job(intake_job_key(cluster, "restore"), cluster.uid);
  }
}

void keep_following(Workshop& shop, const RedisCluster& cluster, const FollowSpec& follow, TransferNews& news) {
  if (!is_reachable(cluster)) return;
  const JobOutcome outcome = shop.run(follow_job(cluster, follow, shop.options), true);
  const JobNews told = shop.news_of(cluster.key.namespace_name, outcome);
  if (!outcome.problem.empty()) {
    news.troubles.push_back(intake_trouble("FollowFailing", "spec.follow", outcome.problem));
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
  const bool has_import = shop.job(intake_job_key(cluster, "follow")) != nullptr;
  if (!has_import && !is_reachable(cluster)) return;
  const JobOutcome outcome = shop.run(takeover_job(cluster, has_import, shop.options), true);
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
