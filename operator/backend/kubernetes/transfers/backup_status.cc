// The status of a RedisBackup by its Job: Pending, Running, then Completed or Failed.
#include "operator/backend/kubernetes/json_path.h"
#include "operator/backend/kubernetes/transfers/backup_rules.h"
#include "operator/backend/kubernetes/transfers/passes.h"

namespace guccho::ops::kubernetes {
namespace {

constexpr const char* kLookingUp = "it may have run already, so the operator asks the store";

json backup_in_phase(const char* phase, const json& backup, const std::string& message) {
  json out = {{"id", backup_id(backup)}, {"phase", phase}};
  if (!message.empty()) out["message"] = message;
  return out;
}

std::string missing_store(const json& backup) {
  return "there is no RedisBackupStore " + string_at(backup, {"spec", "storeName"});
}

std::string obstacle_to_backup(const json& backup, const RedisCluster* cluster, bool has_store, bool has_job) {
  if (cluster == nullptr) return "there is no RedisCluster " + string_at(backup, {"spec", "clusterName"});
  if (!has_store) return missing_store(backup);
  return has_job || holds_true(*cluster, "Ready") ? "" : "the cluster is not Ready";
}

// Kubernetes counts a deleted pod as a failed attempt. The error goes with the pod, so the status gets it first.
std::string problem_of_backup(Workshop& shop, const json& backup, const JobOutcome& outcome) {
  const std::string& stored = string_at(backup, {"status", "message"});
  if (!outcome.stuck_pod.empty() && stored == outcome.problem)
    (void)shop.client.remove(kube::kPods, {kube::key_of(backup).namespace_name, outcome.stuck_pod}, {}, shop.call);
  return outcome.has_pods || outcome.is_refused || stored.empty() ? outcome.problem : stored;
}

}  // namespace

json make_backup(Workshop& shop, const json& backup, const RedisCluster* cluster) {
  const std::string namespace_name = kube::key_of(backup).namespace_name;
  const kube::Object store = shop.store_of(backup);
  const kube::Object job = shop.job({namespace_name, backup_job_name(backup, "backup")});
  JobOutcome outcome = job ? shop.outcome(*job) : JobOutcome();
  if (outcome.phase == JobOutcome::Phase::kRunning) {
    const std::string obstacle = obstacle_to_backup(backup, cluster, store != nullptr, job != nullptr);
    if (!obstacle.empty() && phase_of_backup(backup) != "Running") return {{"phase", "Pending"}, {"message", obstacle}};
    const bool is_recorded = string_at(backup, {"metadata", "annotations", kBackupIdAnnotation}) == backup_id(backup);
    if (!obstacle.empty() || !is_recorded) return backup_in_phase("Running", backup, obstacle);
    const json wanted = backup_job(*cluster, *store, backup, shop.options);
    // A corrected store counts for a backup that could not start.
    outcome = shop.run(wanted, outcome.running_pod.empty() || misses_last_loss(*job, wanted));
  }
  if (outcome.phase == JobOutcome::Phase::kSucceeded) {
    const json status = status_by_result(backup_id(backup), outcome.result);
    return status.is_null() ? backup_in_phase("Pending", backup, kLookingUp) : status;
  }
  json out = backup_in_phase(outcome.phase == JobOutcome::Phase::kFailed ? "Failed" : "Running", backup,
                             problem_of_backup(shop, backup, outcome));
  if (const std::string progress = shop.news_of(namespace_name, outcome).progress; !progress.empty())
    out["progress"] = progress;
  return out;
}

json look_up_backup(Workshop& shop, const json& backup, const RedisCluster& cluster) {
  const kube::Object store = shop.store_of(backup);
  if (!store) return backup_in_phase("Pending", backup, missing_store(backup));
  // The store's answer is final only when nothing writes this backup.
  if (shop.job({cluster.key.namespace_name, backup_job_name(backup, "backup")}))
    return backup_in_phase("Pending", backup, kLookingUp);
  const json wanted = lookup_job(cluster, *store, backup, shop.options);
  const JobOutcome outcome = shop.run(wanted, /*replaces=*/true);
  if (outcome.phase == JobOutcome::Phase::kSucceeded) {
    if (json status = status_by_result(backup_id(backup), outcome.result); !status.is_null()) return status;
    shop.remove_job(kube::key_of(wanted), object_uid(backup));
  }
  const std::string problem = problem_of_backup(shop, backup, outcome);
  return backup_in_phase(outcome.phase == JobOutcome::Phase::kFailed ? "Failed" : "Pending", backup,
                         problem.empty() ? kLookingUp : problem);
}

}  // namespace guccho::ops::kubernetes
