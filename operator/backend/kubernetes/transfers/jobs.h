// The Jobs that run the guccho command for a cluster, and their outcomes. Pure.
#pragma once

#include <nlohmann/json.hpp>

#include "operator/backend/kubernetes/rendering.h"

namespace guccho::ops::kubernetes {

// The checksum of a Job's spec as it was rendered. A Job cannot be changed, so another checksum means another Job.
inline constexpr const char* kJobChecksumAnnotation = "guccho.io/job-checksum";

// `store` is a RedisBackupStore, and `backup` a RedisBackup.
json backup_job(const RedisCluster& cluster, const json& store, const json& backup, PodUser user);
// For a backup whose object is being deleted. Of `cluster` only the name and the image count.
json removal_job(const RedisCluster& cluster, const json& store, const json& backup, PodUser user);
json restore_job(const RedisCluster& cluster, const RestoreSpec& restore, const json& store, PodUser user);
json follow_job(const RedisCluster& cluster, const FollowSpec& follow, PodUser user);
json takeover_job(const RedisCluster& cluster, PodUser user);

// "shop-restore", "shop-follow", "shop-takeover".
std::string transfer_job_name(const RedisCluster& cluster, std::string_view kind);
// Both have a part of the object's uid, so a new object of the same name is a new backup.
std::string backup_id(const json& backup);
std::string backup_job_name(const json& backup, std::string_view kind);

struct JobOutcome {
  enum class Phase : uint8_t { kRunning, kSucceeded, kFailed };
  Phase phase = Phase::kRunning;
  json result = json::object();  // of the program; empty if its pod is gone
  std::string problem = {};      // the program's last error, or why it does not start
  std::string running_pod = {};
};
JobOutcome outcome_of_job(const json& job, const std::vector<const json*>& pods, UnixMillis now);

// From the last lines that the program printed.
struct JobNews {
  std::string progress;  // "writing: 42 %, about 10 s left"
  std::string note;
  double lag_seconds = 0;
};
void read_job_line(std::string_view line, JobNews& news);

}  // namespace guccho::ops::kubernetes
