// The Jobs that run the guccho command for a cluster, and their outcomes. Pure.
#pragma once

#include <nlohmann/json.hpp>

#include "operator/backend/kubernetes/transfers/job_pod.h"

namespace guccho::ops::kubernetes {

// `store` is a RedisBackupStore, and `backup` a RedisBackup.
json backup_job(const RedisCluster& cluster, const json& store, const json& backup, const JobOptions& options);
// Asks the store about a backup, and changes nothing. For this and the next, `cluster` needs only its name.
json lookup_job(const RedisCluster& cluster, const json& store, const json& backup, const JobOptions& options);
// For a backup whose object is being deleted.
json removal_job(const RedisCluster& cluster, const json& store, const json& backup, const JobOptions& options);
json restore_job(const RedisCluster& cluster, const RestoreSpec& restore, const json& store, const JobOptions& options);
json follow_job(const RedisCluster& cluster, const FollowSpec& follow, const JobOptions& options);
json takeover_job(const RedisCluster& cluster, bool has_import, const JobOptions& options);
json archive_job(const RedisCluster& cluster, const ArchiveSpec& archive, const json& store, const JobOptions& options);
// Applies a new retention while the archiver with the old one cannot be replaced.
json archive_pruning_job(const RedisCluster& cluster, const ArchiveSpec& archive, const json& store,
                         const JobOptions& options);
// Shows that a pod with the cluster's job_settings_of() can run.
json canary_job(const RedisCluster& cluster, const JobOptions& options);

// These two are for `kubectl guccho`. They read the backups of `origin`, print for a person, and never run twice.
// Each ends at its activeDeadlineSeconds, unless its maker sees it start and removes that field.
// `verb` is "list", "verify" or "prune". A `cluster` without a UID stands for one that is gone.
json store_job(const RedisCluster& cluster, const json& store, const ObjectKey& origin, const char* verb,
               const std::vector<std::string>& flags, const JobOptions& options);
json recovery_job(const RedisCluster& cluster, const std::vector<std::string>& flags, const JobOptions& options);
// `flags` are those of `guccho restore` that choose the keys and the moment.
json key_restore_job(const RedisCluster& cluster, const json& store, const ObjectKey& origin,
                     const std::vector<std::string>& flags, const JobOptions& options);

// The Job for a namespace that refuses our default resources; nullopt: the user has chosen the resources.
std::optional<json> without_default_resources(json job);

// "shop-restore", "shop-follow", "shop-takeover", "shop-archive".
std::string transfer_job_name(const RedisCluster& cluster, std::string_view kind);
std::string backup_job_name(const json& backup, std::string_view kind);

// True if `present` has to make way for `wanted`. New labels alone do not interrupt a Job that works.
bool is_outdated_job(const json& present, const json& wanted, bool works);
// True if both Jobs of an archiver reach the same place in the same way.
bool have_same_store(const json& one, const json& other);
// True if the cluster has lost data since this Job of a backup was made. It could then prune the wrong backup.
bool misses_last_loss(const json& present, const json& wanted);
// True for a Job of the operator whose owner is gone from its metadata, as after a restore of the namespace.
bool is_orphaned_job(const json& job);

struct JobOutcome {
  enum class Phase : uint8_t { kRunning, kSucceeded, kFailed };
  Phase phase = Phase::kRunning;
  json result = json::object();  // of the program; empty if its pod is gone
  std::string problem = {};      // the program's last error, or why it does not start
  std::string running_pod = {};
  std::string stuck_pod = {};  // the program has failed for good, and a sidecar keeps this pod running
  bool has_pods = false;
  bool is_refused = false;  // the problem is that the Job or its pod cannot be made
};
JobOutcome outcome_of_job(const json& job, const std::vector<const json*>& pods, UnixMillis now);

// From the last lines that the program printed.
struct JobNews {
  std::string progress;  // "writing: 42 %, about 10 s left"
  std::string note;
  std::optional<double> lag_seconds;
  std::string problem;  // that keeps an archiver from storing its next checkpoint
};
void read_job_line(std::string_view line, JobNews& news);

}  // namespace guccho::ops::kubernetes
