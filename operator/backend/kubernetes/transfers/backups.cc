// Writes the RedisBackup objects and their events, and removes the files of deleted ones.
#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "operator/backend/kubernetes/json_path.h"
#include "operator/backend/kubernetes/transfers/backup_rules.h"
#include "operator/backend/kubernetes/transfers/passes.h"

namespace guccho::ops::kubernetes {
namespace {

constexpr const char* kFilesFinalizer = "guccho.io/backup-files";
// A restored namespace may bring a thousand objects. The others wait for their turn.
constexpr int kMostLookups = 3;
constexpr const char* kUnknownBackup =
    "the object is of an earlier cluster and has no ID, so it does not run. `guccho backup list` shows the store's "
    "backups";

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
  if (store) outcome = shop.run(removal_job(cluster, *store, backup, shop.options), false);
  if (outcome.phase == JobOutcome::Phase::kRunning && outcome.problem.empty()) return;
  if (!outcome.problem.empty()) {
    (void)shop.client.create_event(
        backup, {Event::Severity::kWarning, "FilesKept", "the files stay: " + outcome.problem, shop.now}, shop.call);
  }
  set_files_finalizer(shop, backup, false);
}

// Stands for a cluster that is gone. The object's labels may be what the namespace asks of a pod.
RedisCluster absent_cluster(const json& backup) {
  return {.key = {kube::key_of(backup).namespace_name, string_at(backup, {"spec", "clusterName"})},
          .labels = backup.at("metadata").value("labels", std::map<std::string, std::string>())};
}

void record_backup_id(Workshop& shop, const json& backup) {
  const std::string id = backup_id(backup);
  if (string_at(backup, {"status", "id"}) != id ||
      string_at(backup, {"metadata", "annotations", kBackupIdAnnotation}) == id)
    return;
  const json change = {{"metadata", {{"uid", object_uid(backup)}, {"annotations", {{kBackupIdAnnotation, id}}}}}};
  (void)shop.client.patch(kube::kRedisBackups, kube::key_of(backup), change, shop.call);
}

// The cluster gets the event too, since the object of a scheduled backup may soon be deleted.
void announce_end(Workshop& shop, const json& backup, const RedisCluster* cluster) {
  const json& status = backup.at("status");
  const bool is_restored = is_restored_backup(backup, cluster);
  Event event{Event::Severity::kWarning, "BackupFailed",
              fmt::format("RedisBackup {}: {}", object_name(backup), string_at(status, {"message"})), shop.now};
  if (phase_of_backup(backup) == "Completed") {
    event = {Event::Severity::kNormal, is_restored ? "BackupFound" : "BackupCompleted",
             fmt::format("the backup {} has {} keys as of {}", backup_id(backup), member_at(status, {"keys"}).dump(),
                         string_at(status, {"time"})),
             shop.now};
  }
  (void)shop.client.create_event(backup, event, shop.call);
  if (cluster == nullptr || is_restored) return;
  const json metadata = {
      {"namespace", cluster->key.namespace_name}, {"name", cluster->key.name}, {"uid", cluster->uid}};
  (void)shop.client.create_event({{"apiVersion", kApiVersion}, {"kind", kKind}, {"metadata", metadata}}, event,
                                 shop.call);
}

void write_backup_status(Workshop& shop, const json& backup, json status, const RedisCluster* cluster) {
  if (status == member_at(backup, {"status"})) return;
  json changed = backup;
  changed["status"] = std::move(status);
  const auto written = shop.client.replace(kube::kRedisBackups, std::move(changed), shop.call, "status");
  if (written && !has_ended(backup) && has_ended(*written)) announce_end(shop, *written, cluster);
}

void remove_backup_job(Workshop& shop, const json& backup, std::string_view kind) {
  shop.remove_job({kube::key_of(backup).namespace_name, backup_job_name(backup, kind)}, object_uid(backup));
}

// The Job of a failed backup stays for its log.
void keep_ended_backup(Workshop& shop, const json& backup, const std::set<std::string>& held) {
  remove_backup_job(shop, backup, "lookup");
  if (phase_of_backup(backup) == "Completed") remove_backup_job(shop, backup, "backup");
  if (!held.contains(backup_id(backup))) return;
  json status = backup.at("status");
  status["held"] = true;
  write_backup_status(shop, backup, std::move(status), nullptr);
}

}  // namespace

void keep_backups(Workshop& shop, const std::vector<kube::Object>& backups, const RedisCluster* cluster) {
  std::set<std::string> held;
  for (const kube::Object& backup : backups) {
    for (const json& id : member_at(*backup, {"status", "heldIDs"})) held.insert(id.get<std::string>());
  }
  std::map<std::string, int> lookups;  // by store
  for (const kube::Object& object : backups) {
    const json& backup = *object;
    const auto owner = [&] { return cluster != nullptr ? *cluster : absent_cluster(backup); };
    if (is_being_deleted(backup) && deletes_files(backup)) {
      remove_files(shop, backup, owner(), shop.store_of(backup));
      continue;
    }
    set_files_finalizer(shop, backup, deletes_files(backup));
    record_backup_id(shop, backup);
    switch (task_of(backup, cluster)) {
      case BackupTask::kNone:
        if (has_ended(backup)) keep_ended_backup(shop, backup, held);
        break;
      case BackupTask::kMake:
        write_backup_status(shop, backup, make_backup(shop, backup, cluster), cluster);
        break;
      case BackupTask::kLookUp:
        remove_backup_job(shop, backup, "backup");
        if (++lookups[string_at(backup, {"spec", "storeName"})] > kMostLookups) break;
        write_backup_status(shop, backup, look_up_backup(shop, backup, owner()), cluster);
        break;
      case BackupTask::kGiveUp:
        write_backup_status(shop, backup, {{"phase", "Failed"}, {"message", kUnknownBackup}}, cluster);
        break;
    }
  }
}

}  // namespace guccho::ops::kubernetes
