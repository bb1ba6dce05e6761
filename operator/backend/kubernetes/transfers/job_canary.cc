// The canary Job only prints its version. That shows that its pod is admitted, finds a machine, and has its image.
#include <fmt/format.h>

#include "operator/backend/kubernetes/transfers/passes.h"

namespace guccho::ops::kubernetes {
namespace {

bool has_any_job_worked(const TransfersStatus& status) {
  return (status.backup && status.backup->last_time) ||
         (status.archive && status.archive->phase == ArchiveStatus::Phase::kCurrent) ||
         status.follows_in(FollowStatus::Phase::kFollowing, FollowStatus::Phase::kFollowing);
}

}  // namespace

void keep_job_canary(Workshop& shop, const RedisCluster& cluster, TransferNews& news) {
  const std::string& proven = cluster.status.transfers.proven_jobs;
  if (proven.empty()) {
    if (has_any_job_worked(cluster.status.transfers)) news.proven_jobs = job_settings_of(cluster);
    return;
  }
  const ObjectKey key{cluster.key.namespace_name, transfer_job_name(cluster, "canary")};
  std::string settings = job_settings_of(cluster);
  if (settings == proven) return shop.remove_job(key, cluster.uid);
  const json wanted = canary_job(cluster, shop.options);
  // The success of an earlier canary says nothing about these settings.
  if (const kube::Object present = shop.job(key); present && is_outdated_job(*present, wanted, /*works=*/false)) {
    return shop.remove_job(key, cluster.uid);
  }
  const JobOutcome outcome = shop.run(wanted, /*replaces=*/true);
  if (outcome.phase == JobOutcome::Phase::kSucceeded) {
    news.proven_jobs = std::move(settings);
  } else if (!outcome.problem.empty()) {
    news.troubles.push_back(
        {"JobsUnchanged", "CanaryFails",
         fmt::format("Jobs keep their present settings, since Job {} does not run with the new ones: {}", key.name,
                     outcome.problem)});
  }
}

}  // namespace guccho::ops::kubernetes
