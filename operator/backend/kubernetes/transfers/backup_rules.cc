// An object only records a backup. The program decides which files go, and reports them.
#include "operator/backend/kubernetes/transfers/backup_rules.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <sstream>

#include "operator/backend/kubernetes/json_path.h"
#include "operator/backend/kubernetes/naming.h"
#include "operator/model/print.h"

namespace guccho::ops::kubernetes {
namespace {

constexpr int kFailedKept = 3;
constexpr Millis kFirstRetry = std::chrono::minutes(2);
constexpr Millis kLongestRetry = std::chrono::hours(1);
constexpr int kMostRetries = 9999;  // their names must sort
// The program cuts a list of IDs to fit a termination message. One of up to this length is whole.
constexpr size_t kWholeListBytes = 1200;

std::string fresh_backup_id(const json& backup) {
  return fmt::format("{:.150}-{:.8}", object_name(backup), object_uid(backup));
}

// A manifest that was copied under another name asks for a new backup, whatever ID it carries.
std::string recorded_backup_id(const json& backup) {
  const std::string fresh = fresh_backup_id(backup);
  for (const std::string& id :
       {string_at(backup, {"metadata", "annotations", kBackupIdAnnotation}), string_at(backup, {"status", "id"})}) {
    if (id.size() == fresh.size() && id.starts_with(fresh.substr(0, fresh.rfind('-') + 1))) return id;
  }
  return "";
}

bool is_of_earlier_cluster(const json& backup, const RedisCluster* cluster) {
  const std::string& schedule = string_at(backup, {"metadata", "labels", kScheduleLabel});
  return cluster != nullptr && !schedule.empty() &&
         string_at(backup, {"spec", "series"}) != series_of(*cluster, schedule);
}

json listed_ids(const std::string& text) {
  json out = json::array();
  std::istringstream words(text);
  for (std::string id; words >> id;) out.push_back(id);
  return out;
}

int leading_number(std::string_view text) {
  int number = 0;
  std::from_chars(text.data(), text.data() + text.size(), number);
  return number;
}

bool is_kept_by_age(const json& backup, const json& newest) {
  const std::string& age = string_at(newest, {"spec", "keepFor"});
  if (age.empty()) return false;
  const std::chrono::minutes unit(age.back() == 'd' ? 1440 : age.back() == 'h' ? 60 : 1);
  const Result<UnixMillis> then = parse_time(string_at(backup, {"status", "time"}));
  const Result<UnixMillis> now = parse_time(string_at(newest, {"status", "time"}));
  return !then || !now || *now - *then <= leading_number(age) * unit;
}

// `newer` has the completed objects after this one, the newest first.
bool is_pruned(const json& backup, const std::vector<const json*>& newer) {
  const auto is_in = [&](const char* field) {
    return std::ranges::any_of(newer, [&](const json* reporter) { return is_listed_by(*reporter, field, backup); });
  };
  if (is_in("removedIDs")) return true;
  if (newer.empty() || member_at(*newer.front(), {"status"}).contains("removedIDs")) return false;
  // Without a whole report the count decides, but only where no file goes with the object.
  const json& keep = member_at(*newer.front(), {"spec", "keep"});
  return keep.is_number_integer() && newer.size() >= keep.get<size_t>() && !is_kept_by_age(backup, *newer.front()) &&
         !deletes_files(backup) && member_at(backup, {"status", "held"}) != true && !is_in("heldIDs");
}

}  // namespace

std::string backup_id(const json& backup) {
  const std::string recorded = recorded_backup_id(backup);
  return recorded.empty() ? fresh_backup_id(backup) : recorded;
}

bool is_restored_backup(const json& backup, const RedisCluster* cluster) {
  if (const std::string recorded = recorded_backup_id(backup); !recorded.empty())
    return recorded != fresh_backup_id(backup);
  // An object that was saved under 0.2.0 has no annotation.
  return member_at(backup, {"metadata", "labels"}).contains("velero.io/restore-name") ||
         is_of_earlier_cluster(backup, cluster);
}

const std::string& phase_of_backup(const json& backup) {
  return string_at(backup, {"status", "phase"});
}

bool has_ended(const json& backup) {
  return phase_of_backup(backup) == "Completed" || phase_of_backup(backup) == "Failed";
}

bool deletes_files(const json& backup) {
  return string_at(backup, {"spec", "deletionPolicy"}) == "Delete";
}

BackupTask task_of(const json& backup, const RedisCluster* cluster) {
  if (has_ended(backup) || is_being_deleted(backup)) return BackupTask::kNone;
  const bool is_restored = is_restored_backup(backup, cluster);
  if (recorded_backup_id(backup).empty()) return is_restored ? BackupTask::kGiveUp : BackupTask::kMake;
  // The ID is recorded only once the phase is Running.
  const bool goes_on = phase_of_backup(backup) == "Running" && !is_restored && !is_of_earlier_cluster(backup, cluster);
  return goes_on ? BackupTask::kMake : BackupTask::kLookUp;
}

json status_by_result(const std::string& id, const json& result) {
  const auto failed = [&](const char* why) { return json{{"id", id}, {"phase", "Failed"}, {"message", why}}; };
  if (member_at(result, {"found"}) == false)
    return failed("the store does not have this backup, and no object runs twice");
  if (member_at(result, {"whole"}) == false) return failed("the backup in the store is not whole");
  if (string_at(result, {"id"}) != id || !parse_time(string_at(result, {"time"}))) return nullptr;
  json out = {{"id", id}, {"phase", "Completed"}};
  for (const char* field : {"time", "keys", "bytes"}) {
    if (result.contains(field)) out[field] = result.at(field);
  }
  if (member_at(result, {"held"}) == true || !string_at(result, {"held"}).empty()) out["held"] = true;
  if (const std::string& held = string_at(result, {"heldIds"}); !held.empty()) out["heldIDs"] = listed_ids(held);
  const std::string& removed = string_at(result, {"removedIds"});
  if (result.contains("removedIds") && removed.size() <= kWholeListBytes) out["removedIDs"] = listed_ids(removed);
  return out;
}

bool is_listed_by(const json& reporter, const char* field, const json& backup) {
  const json& ids = member_at(reporter, {"status", field});
  return std::find(ids.begin(), ids.end(), member_at(backup, {"status", "id"})) != ids.end() &&
         string_at(reporter, {"spec", "storeName"}) == string_at(backup, {"spec", "storeName"});
}

std::string series_of(const RedisCluster& cluster, std::string_view schedule) {
  return fmt::format("{}-{:.8}", schedule, cluster.uid);
}

std::vector<const json*> obsolete_backups(const std::vector<const json*>& series) {
  std::vector<const json*> out;
  std::vector<const json*> completed;
  int failed = 0;
  for (const json* backup : series) {
    if (phase_of_backup(*backup) == "Completed") {
      if (is_pruned(*backup, completed)) out.push_back(backup);
      completed.push_back(backup);
    } else if (phase_of_backup(*backup) == "Failed" && ++failed > kFailedKept && !deletes_files(*backup)) {
      out.push_back(backup);
    }
  }
  return out;
}

std::string next_backup_name(const std::string& due, const json* newest, UnixMillis now) {
  if (newest == nullptr) return due;
  if (!has_ended(*newest)) return "";
  const std::string& name = object_name(*newest);
  if (name < due) return due;
  if (!name.starts_with(due) || phase_of_backup(*newest) != "Failed") return "";
  const std::string prefix = due + "-r";
  const int retries = name.starts_with(prefix) ? leading_number(name.substr(prefix.size())) : 0;
  const Millis pause = std::min(kFirstRetry * (1 << std::clamp(retries, 0, 10)), kLongestRetry);
  const UnixMillis made = parse_time(string_at(*newest, {"metadata", "creationTimestamp"})).value_or(now);
  return retries < kMostRetries && now - made >= pause ? fmt::format("{}{:04}", prefix, retries + 1) : "";
}

}  // namespace guccho::ops::kubernetes
