// The RedisBackups themselves are the schedules' only memory. Each is named after its scheduled time.
#include <fmt/format.h>

#include <algorithm>

#include "node/base/encoding.h"
#include "operator/backend/kubernetes/json_path.h"
#include "operator/backend/kubernetes/naming.h"
#include "operator/backend/kubernetes/transfers/passes.h"
#include "operator/model/cron.h"
#include "operator/model/print.h"

namespace guccho::ops::kubernetes {
namespace {

constexpr int kFailedKept = 3;

const std::string& phase_of_backup(const json& backup) {
  return string_at(backup, {"status", "phase"});
}

// A cluster that was made anew prunes none of its predecessor's backups.
std::string series_of(const RedisCluster& cluster, const BackupSchedule& schedule) {
  return fmt::format("{}-{:.8}", schedule.name, cluster.uid);
}

json scheduled_backup(const RedisCluster& cluster, const std::string& store, const BackupSchedule& schedule,
                      UnixMillis time) {
  std::string minute = time_text(time).substr(0, std::string_view("2026-12-27T03:00").size());
  std::erase_if(minute, [](char c) { return c < '0' || c > '9'; });
  return {{"metadata",
           {{"name", fmt::format("{}-{}-{}", cluster.key.name, schedule.name, minute)},
            {"namespace", cluster.key.namespace_name},
            {"labels", {{kClusterLabel, cluster.key.name}, {kScheduleLabel, schedule.name}}}}},
          {"spec",
           {{"clusterName", cluster.key.name},
            {"storeName", store},
            {"series", series_of(cluster, schedule)},
            {"keep", schedule.keep}}}};
}

// `own` has the newest first. The newest completed backup has pruned the store to its `keep`.
void delete_pruned(Workshop& shop, const std::vector<kube::Object>& own) {
  std::optional<int> completed_left;
  int failed_left = kFailedKept;
  for (const kube::Object& backup : own) {
    const bool is_completed = phase_of_backup(*backup) == "Completed";
    if (is_completed && !completed_left) completed_left = backup->at("spec").value("keep", INT_MAX);
    const bool is_gone =
        is_completed ? (*completed_left)-- <= 0 : phase_of_backup(*backup) == "Failed" && failed_left-- <= 0;
    if (is_gone)
      (void)shop.client.remove(kube::kRedisBackups, kube::key_of(*backup), {.uid = object_uid(*backup)}, shop.call);
  }
}

// Of several missed times only the last one counts. It waits while an earlier backup runs, or the cluster is not Ready.
std::string keep_schedule(Workshop& shop, const RedisCluster& cluster, const json& due, std::vector<kube::Object> own) {
  std::erase_if(own, [&](const kube::Object& backup) {
    return is_being_deleted(*backup) || string_at(*backup, {"spec", "series"}) != string_at(due, {"spec", "series"}) ||
           string_at(*backup, {"spec", "storeName"}) != string_at(due, {"spec", "storeName"});
  });
  std::ranges::reverse(own);
  delete_pruned(shop, own);
  if (!own.empty()) {
    const std::string& phase = phase_of_backup(*own.front());
    if (object_name(*own.front()) >= object_name(due) || (phase != "Completed" && phase != "Failed")) return "";
  }
  if (!holds_true(cluster, "Ready")) return "";
  const kube::ApiResult<json> made = shop.client.create(kube::kRedisBackups, due, shop.call);
  return made || made.error().kind == kube::Failure::kExists ? "" : made.error().text;
}

BackupStatus newest_of(const RedisCluster& cluster, const std::vector<kube::Object>& backups) {
  BackupStatus out = cluster.status.transfers.backup.value_or(BackupStatus());
  out.due.reset();
  for (const kube::Object& backup : backups) {
    const Result<UnixMillis> time = parse_time(string_at(*backup, {"status", "time"}));
    if (time && *time > out.last_time && *time > cluster.created)
      out = {string_at(*backup, {"status", "id"}), *time, std::nullopt};
  }
  return out;
}

}  // namespace

void keep_schedules(Workshop& shop, const RedisCluster& cluster, const std::vector<kube::Object>& backups,
                    TransferNews& news) {
  const auto trouble = [&](const char* reason, const std::string& text) {
    news.troubles.push_back({"BackupFailing", reason, printable(text)});
  };
  BackupStatus status = newest_of(cluster, backups);
  const BackupSpec spec = cluster.spec.transfers.backup.value_or(BackupSpec());
  if (!spec.store_name.empty() && !shop.store({cluster.key.namespace_name, spec.store_name})) {
    trouble("StoreMissing", "there is no RedisBackupStore " + spec.store_name);
  }
  for (const BackupSchedule& schedule : spec.schedules) {
    const Result<Cron> cron = Cron::parse(schedule.cron);
    if (!cron) trouble("ScheduleInvalid", fmt::format("the cron of schedule {}: {}", schedule.name, cron.error().text));
    if (!cron || schedule.suspend) continue;
    const UnixMillis next = cron->first_after(status.last_time.value_or(cluster.created)).value_or(UnixMillis::max());
    status.due = std::min(status.due.value_or(next), next);
    const UnixMillis last = cron->last_until(shop.now).value_or(UnixMillis());
    if (last <= cluster.created) continue;
    const std::string refusal =
        keep_schedule(shop, cluster, scheduled_backup(cluster, spec.store_name, schedule, last), backups);
    if (!refusal.empty()) trouble("NotCreated", refusal);
  }
  for (const kube::Object& backup : backups) {
    const std::string& message = string_at(*backup, {"status", "message"});
    const bool is_newer = parse_time(string_at(*backup, {"metadata", "creationTimestamp"})).value_or(UnixMillis()) >
                          status.last_time.value_or(cluster.created);
    const bool has_failed = phase_of_backup(*backup) == "Failed" || phase_of_backup(*backup) == "Running";
    if (is_newer && has_failed && !message.empty())
      trouble("JobFails", fmt::format("RedisBackup {}: {}", object_name(*backup), message));
  }
  std::ranges::reverse(news.troubles);  // the status shows the first of a type
  if (status != BackupStatus() || cluster.status.transfers.backup) news.backup = status;
}

}  // namespace guccho::ops::kubernetes
