// The RedisBackups themselves are the schedules' only memory. Each is named after its scheduled time.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <ranges>

#include "node/base/encoding.h"
#include "operator/backend/kubernetes/json_path.h"
#include "operator/backend/kubernetes/metadata.h"
#include "operator/backend/kubernetes/naming.h"
#include "operator/backend/kubernetes/transfers/backup_rules.h"
#include "operator/backend/kubernetes/transfers/passes.h"
#include "operator/model/cron.h"
#include "operator/model/print.h"

namespace guccho::ops::kubernetes {
namespace {

constexpr size_t kMostHeldNamed = 10;

json scheduled_backup(const RedisCluster& cluster, const std::string& store, const BackupSchedule& schedule,
                      UnixMillis time) {
  std::string minute = time_text(time).substr(0, std::string_view("2026-12-27T03:00").size());
  std::erase_if(minute, [](char c) { return c < '0' || c > '9'; });
  json labels = extra_metadata(cluster).labels;
  labels.update({{kClusterLabel, cluster.key.name}, {kScheduleLabel, schedule.name}});
  json spec = {{"clusterName", cluster.key.name},
               {"storeName", store},
               {"series", series_of(cluster, schedule.name)},
               {"keep", schedule.keep}};
  if (!schedule.keep_for.empty()) spec["keepFor"] = schedule.keep_for;
  return {{"metadata",
           {{"name", fmt::format("{}-{}-{}", cluster.key.name, schedule.name, minute)},
            {"namespace", cluster.key.namespace_name},
            {"labels", labels}}},
          {"spec", spec}};
}

// The objects of each store and series, the newest first.
using BackupsBySeries = std::map<std::pair<std::string, std::string>, std::vector<const json*>>;

BackupsBySeries::key_type series_key(const json& backup) {
  return {string_at(backup, {"spec", "storeName"}), string_at(backup, {"spec", "series"})};
}

BackupsBySeries group_by_series(const std::vector<kube::Object>& backups) {
  BackupsBySeries out;
  for (const kube::Object& backup : std::views::reverse(backups)) {
    if (!is_being_deleted(*backup)) out[series_key(*backup)].push_back(backup.get());
  }
  return out;
}

// A Job may prune files after its schedule was suspended or removed, so the spec has no say here.
void remove_obsolete_objects(Workshop& shop, const RedisCluster& cluster, const BackupsBySeries& all) {
  for (const auto& [key, series] : all) {
    if (!key.second.ends_with(series_of(cluster, ""))) continue;
    for (const json* backup : obsolete_backups(series)) {
      (void)shop.client.remove(kube::kRedisBackups, kube::key_of(*backup),
                               {.uid = object_uid(*backup), .version = kube::version_of(*backup)}, shop.call);
    }
  }
}

// Of several missed times only the last one counts. It waits while an earlier backup runs, or the cluster is not Ready.
std::string keep_schedule(Workshop& shop, const RedisCluster& cluster, json due, const BackupsBySeries& all) {
  const auto series = all.find(series_key(due));
  const json* newest = series == all.end() ? nullptr : series->second.front();
  // A person may have deleted the object of this time.
  const std::optional<BackupStatus>& last = cluster.status.transfers.backup;
  if (last && last->last_id.starts_with(object_name(due))) return "";
  const std::string name = next_backup_name(object_name(due), newest, shop.now);
  if (name.empty() || !holds_true(cluster, "Ready")) return "";
  due["metadata"]["name"] = name;
  const kube::ApiResult<json> made = shop.client.create(kube::kRedisBackups, std::move(due), shop.call);
  return made || made.error().kind == kube::Failure::kExists ? "" : made.error().text;
}

void report_held(const std::vector<kube::Object>& backups, TransferNews& news) {
  std::vector<std::string> names;
  for (const kube::Object& backup : backups) {
    if (member_at(*backup, {"status", "held"}) == true && names.size() < kMostHeldNamed)
      names.push_back(object_name(*backup));
  }
  if (names.empty()) return;
  news.troubles.push_back(
      {"BackupHeld", "BeforeLoss",
       fmt::format(
           "no schedule removes the last backup before a loss or a sharp fall in keys: {}. Restore it, or delete "
           "its RedisBackup with deletionPolicy Delete",
           fmt::join(names, ", "))});
}

BackupStatus newest_of(const RedisCluster& cluster, const std::vector<kube::Object>& backups) {
  BackupStatus out = cluster.status.transfers.backup.value_or(BackupStatus());
  out.due.reset();
  const auto loses_files = [](const json& backup) { return is_being_deleted(backup) && deletes_files(backup); };
  for (const kube::Object& backup : backups) {
    if (loses_files(*backup) && backup_id(*backup) == out.last_id) out = {};
  }
  for (const kube::Object& backup : backups) {
    if (loses_files(*backup)) continue;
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
  const BackupsBySeries series = group_by_series(backups);
  remove_obsolete_objects(shop, cluster, series);
  for (const BackupSchedule& schedule : spec.schedules) {
    const Result<Cron> cron = Cron::parse(schedule.cron);
    if (!cron) trouble("ScheduleInvalid", fmt::format("the cron of schedule {}: {}", schedule.name, cron.error().text));
    if (!cron || schedule.suspend) continue;
    const UnixMillis next = cron->first_after(status.last_time.value_or(cluster.created)).value_or(UnixMillis::max());
    status.due = std::min(status.due.value_or(next), next);
    const UnixMillis last = cron->last_until(shop.now).value_or(UnixMillis());
    if (last <= cluster.created) continue;
    const std::string refusal =
        keep_schedule(shop, cluster, scheduled_backup(cluster, spec.store_name, schedule, last), series);
    if (!refusal.empty()) trouble("NotCreated", refusal);
  }
  for (const kube::Object& backup : backups) {
    const std::string& message = string_at(*backup, {"status", "message"});
    const bool is_newer = parse_time(string_at(*backup, {"metadata", "creationTimestamp"})).value_or(UnixMillis()) >
                          status.last_time.value_or(cluster.created);
    const bool has_failed = phase_of_backup(*backup) == "Failed" || phase_of_backup(*backup) == "Running";
    if (!is_newer || !has_failed || message.empty() || is_restored_backup(*backup, &cluster)) continue;
    news.failing_backup = object_name(*backup);
    trouble("JobFails", fmt::format("RedisBackup {}: {}", news.failing_backup, message));
  }
  report_held(backups, news);
  std::ranges::reverse(news.troubles);  // the status shows the first of a type
  if (status != BackupStatus() || cluster.status.transfers.backup) news.backup = status;
}

}  // namespace guccho::ops::kubernetes
