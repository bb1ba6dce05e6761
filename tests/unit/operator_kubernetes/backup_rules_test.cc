// Which RedisBackup runs, which one is made next, and which ones are deleted.
#include "operator/backend/kubernetes/transfers/backup_rules.h"

#include <gtest/gtest.h>

#include "operator/backend/kubernetes/json_path.h"
#include "operator/model/print.h"

namespace guccho::ops::kubernetes {
namespace {

constexpr const char* kMidnight = "2026-12-27T00:00:00Z";

json backup_named(const std::string& name, const std::string& phase = "") {
  json out = {{"metadata", {{"name", name}, {"uid", "11111111-2222"}, {"creationTimestamp", kMidnight}}},
              {"spec", {{"keep", 1}}}};
  if (!phase.empty()) out["status"] = {{"phase", phase}, {"id", backup_id(out)}, {"time", kMidnight}};
  return out;
}

std::string obsolete_names(const std::vector<json>& objects) {
  std::vector<const json*> series;
  for (const json& each : objects) series.push_back(&each);
  std::string out;
  for (const json* each : obsolete_backups(series)) out += object_name(*each);
  return out;
}

TEST(BackupRules, AnObjectThatHasBegunNeverRunsAgain) {
  EXPECT_EQ(task_of(backup_named("a"), nullptr), BackupTask::kMake);
  json backup = backup_named("a", "Running");
  backup["metadata"]["annotations"][kBackupIdAnnotation] = "a-11111111";
  EXPECT_EQ(task_of(backup, nullptr), BackupTask::kMake);
  EXPECT_EQ(task_of(merged(backup, {{"status", nullptr}}), nullptr), BackupTask::kLookUp);
  backup["metadata"]["uid"] = "33333333-4444";
  EXPECT_EQ(task_of(backup, nullptr), BackupTask::kLookUp);
  backup.erase("status");
  EXPECT_EQ(backup_id(backup), "a-11111111");
  backup["metadata"]["name"] = "b";
  EXPECT_EQ(task_of(backup, nullptr), BackupTask::kMake) << "a copy under another name";
  EXPECT_EQ(backup_id(backup), "b-33333333");
}

TEST(BackupRules, AScheduledObjectNeverBacksUpItsClustersSuccessor) {
  const json scheduled =
      json::parse(R"({"metadata": {"labels": {"guccho.io/schedule": "d"}}, "spec": {"series": "d-old"}})");
  const RedisCluster old{.uid = "old"};
  const RedisCluster successor{.uid = "new"};
  EXPECT_EQ(task_of(merged(backup_named("a"), scheduled), &old), BackupTask::kMake);
  EXPECT_EQ(task_of(merged(backup_named("a"), scheduled), &successor), BackupTask::kGiveUp);
  EXPECT_EQ(task_of(merged(backup_named("a", "Running"), scheduled), &successor), BackupTask::kLookUp);
}

TEST(BackupRules, OnlyAResultAboutThisBackupCompletesIt) {
  json result = {{"id", "a"}, {"time", kMidnight}, {"removedIds", "x y"}};
  EXPECT_EQ(status_by_result("a", result)["removedIDs"], json::array({"x", "y"}));
  EXPECT_TRUE(status_by_result("b", result).is_null());
  EXPECT_TRUE(status_by_result("a", json::object()).is_null());
  EXPECT_EQ(status_by_result("a", {{"found", false}})["phase"], "Failed");
  result["removedIds"] = std::string(1400, 'x');
  EXPECT_FALSE(status_by_result("a", result).contains("removedIDs"));
  result["whole"] = false;
  EXPECT_EQ(status_by_result("a", result)["phase"], "Failed");
}

TEST(BackupRules, AnObjectGoesWhenItsFilesHaveGone) {
  std::vector<json> series;
  for (const char* name : {"e", "d", "c", "b", "a"}) series.push_back(backup_named(name, "Completed"));
  series[0]["status"]["removedIDs"] = json::array({"c-11111111"});
  EXPECT_EQ(obsolete_names(series), "c");
  series[0]["status"].erase("removedIDs");
  EXPECT_EQ(obsolete_names(series), "dcba") << "a stored status may name no removed backups";
  series[0]["status"]["heldIDs"] = json::array({"d-11111111"});
  series[2]["status"]["held"] = true;
  series[3]["spec"]["deletionPolicy"] = "Delete";
  series[4]["status"]["time"] = "2026-12-25T00:00:00Z";
  series[0]["spec"]["keepFor"] = "47h";
  EXPECT_EQ(obsolete_names(series), "a");
  series[0]["spec"]["keepFor"] = "3d";
  EXPECT_EQ(obsolete_names(series), "");
  series[0]["spec"].erase("keepFor");
  EXPECT_EQ(obsolete_names(series), "a");
}

TEST(BackupRules, FailuresDisplaceOnlyFailures) {
  std::vector<json> series;
  for (const char* name : {"e", "d", "c", "b"}) series.push_back(backup_named(name, "Failed"));
  series.push_back(backup_named("a", "Completed"));
  EXPECT_EQ(obsolete_names(series), "b");
}

TEST(BackupRules, AFailedBackupIsRetriedWithGrowingPauses) {
  const auto next = [](const char* name, const char* phase, int minutes) {
    const json newest = backup_named(name, phase);
    return next_backup_name("d-2", &newest, *parse_time(kMidnight) + std::chrono::minutes(minutes));
  };
  EXPECT_EQ(next("d-1", "Running", 999), "");
  EXPECT_EQ(next("d-1-r0003", "Failed", 0), "d-2");
  EXPECT_EQ(next("d-2", "Failed", 1), "");
  EXPECT_EQ(next("d-2", "Failed", 2), "d-2-r0001");
  EXPECT_EQ(next("d-2-r0001", "Failed", 3), "");
  EXPECT_EQ(next("d-2-r0099", "Failed", 60), "d-2-r0100");
  EXPECT_EQ(next("d-2-r0001", "Completed", 999), "");
}

}  // namespace
}  // namespace guccho::ops::kubernetes
