// The life of one RedisBackup: Pending, Running, then Completed or Failed; and the removal of its files.
#include <fmt/format.h>

#include <algorithm>

#include "operator/backend/kubernetes/json_path.h"
#include "operator/backend/kubernetes/transfers/passes.h"
#include "operator/model/releases.h"

namespace guccho::ops::kubernetes {
namespace {

constexpr const char* kFilesFinalizer = "guccho.io/backup-files";

void set_files_finalizer(Workshop& shop, const json& backup, bool wanted) {
  std::vector<std::string> names = backup.at("metadata").value("finalizers", std::vector<std::string>());
  if ((std::erase(names, kFilesFinalizer) != 0) == wanted) return;
  if (wanted) names.emplace_back(kFilesFinalizer);
  const json change = {{"metadata", {{"resourceVersion", kube::version_of(backup)}, {"finalizers", names}}}};
  (void)shop.client.patch(kube::kRedisBackups, kube::key_of(backup), change, shop.call);
}

// The object never hangs on its files: where they cannot be removed they stay, and an event says so.
void remove_files(Workshop& shop, const json& backup, const RedisCluster& cluster, const kube::Object& store) {
  const json& finalizers = member_at(backup, {"metadata", "finalizers"});
  if (std::find(finalizers.begin(), finalizers.end(), kFilesFinalizer) == finalizers.end()) return;
  const ObjectKey making{cluster.key.namespace_name, backup_job_name(backup, "backup")};
  if (shop.job(making)) return shop.remove_job(making, object_uid(backup));
  JobOutcome outcome{.problem = "its RedisBackupStore is gone"};
  if (store) outcome = shop.run(removal_job(cluster, *store, backup, shop.user), false);
  if (outcome.phase == JobOutcome::Phase::kRunning && outcome.problem.empty()) return;
  if (!outcome.problem.empty()) {
    (void)shop.client.create_event(
        backup, {Event::Severity::kWarning, "FilesKept", "the files stay: " + outcome.problem, shop.now}, shop.call);
  }
  set_files_finalizer(shop, backup, false);
}

json status_of_backup(Workshop& shop, const json& backup, const RedisCluster* cluster, const kube::Object& store) {
  const auto pending = [](const std::string& why) { return json{{"phase", "Pending"}, {"message", why}}; };
  const std::string namespace_name = kube::key_of(backup).namespace_name;
  const kube::Object job = shop.job({namespace_name, backup_job_name(backup, "backup")});
  JobOutcome outcome = job ? shop.outcome(*job) : JobOutcome();
  if (outcome.phase == JobOutcome::Phase::kRunning) {
    if (cluster == nullptr) return pending("there is no RedisCluster " + string_at(backup, {"spec", "clusterName"}));
    if (!store) return pending("there is no RedisBackupStore " + string_at(backup, {"spec", "storeName"}));
    if (!has_live_settings(*cluster))
      return pending("nodes of this version cannot be backed up: raise the cluster's spec.version");
    if (!job && !holds_true(*cluster, "Ready")) return pending("the cluster is not Ready");
    // A corrected store counts for a backup that could not start.
    outcome = shop.run(backup_job(*cluster, *store, backup, shop.user), outcome.running_pod.empty());
  }
  json out = {{"id", backup_id(backup)}, {"phase", outcome.phase == JobOutcome::Phase::kFailed ? "Failed" : "Running"}};
  if (!outcome.problem.empty()) out["message"] = outcome.problem;
  if (const std::string progress = shop.news_of(namespace_name, outcome).progress; !progress.empty())
    out["progress"] = progress;
  if (outcome.phase != JobOutcome::Phase::kSucceeded) return out;
  out["phase"] = "Completed";
  for (const char* field : {"time", "keys", "bytes"}) {
    if (outcome.result.contains(field)) out[field] = outcome.result.at(field);
  }
  return out;
}

}  // namespace

void keep_backup(Workshop& shop, const json& backup, const RedisCluster* cluster, const std::string& image) {
  const ObjectKey key = kube::key_of(backup);
  const kube::Object store = shop.store({key.namespace_name, string_at(backup, {"spec", "storeName"})});
  const bool deletes_files = string_at(backup, {"spec", "deletionPolicy"}) == "Delete";
  if (is_being_deleted(backup) && deletes_files) {
    RedisCluster gone{.key = {key.namespace_name, string_at(backup, {"spec", "clusterName"})}};
    gone.spec.image = image;
    return remove_files(shop, backup, cluster != nullptr ? *cluster : gone, store);
  }
  set_files_finalizer(shop, backup, deletes_files);
  const std::string& phase = string_at(backup, {"status", "phase"});
  if (phase == "Completed")
    return shop.remove_job({key.namespace_name, backup_job_name(backup, "backup")}, object_uid(backup));
  if (phase == "Failed" || is_being_deleted(backup)) return;
  json changed = backup;
  changed["status"] = status_of_backup(shop, backup, cluster, store);
  if (changed != backup) (void)shop.client.replace(kube::kRedisBackups, std::move(changed), shop.call, "status");
}

}  // namespace guccho::ops::kubernetes
