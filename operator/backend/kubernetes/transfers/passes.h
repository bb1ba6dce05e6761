// One look at a cluster or at a RedisBackup, with the acts that follow from it.
#pragma once

#include "operator/backend/kubernetes/transfers/workshop.h"

namespace guccho::ops::kubernetes {

// Runs the Job that the stored status asks for, and removes the others.
void keep_intake(Workshop& shop, const RedisCluster& cluster, TransferNews& news);

// Once a Job has worked, other settings for Jobs count only after a canary Job has run with them.
void keep_job_canary(Workshop& shop, const RedisCluster& cluster, TransferNews& news);

// Keeps the Job of spec.backup.archive running, or removes it. Like the schedules, it goes on during a pause.
void keep_archiver(Workshop& shop, const RedisCluster& cluster, TransferNews& news);
ObjectKey archiver_key(const RedisCluster& cluster);

// Makes the RedisBackups that are due, and deletes those whose files are pruned. `backups` are the cluster's.
void keep_schedules(Workshop& shop, const RedisCluster& cluster, const std::vector<kube::Object>& backups,
                    TransferNews& news);

// `cluster` is null when there is none of that name.
void keep_backups(Workshop& shop, const std::vector<kube::Object>& backups, const RedisCluster* cluster);

// Each runs the Job of its task, and returns the RedisBackup's next status.
json make_backup(Workshop& shop, const json& backup, const RedisCluster* cluster);
json look_up_backup(Workshop& shop, const json& backup, const RedisCluster& cluster);

bool holds_true(const RedisCluster& cluster, std::string_view condition);

}  // namespace guccho::ops::kubernetes
