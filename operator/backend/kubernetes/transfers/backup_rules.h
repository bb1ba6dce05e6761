// The decisions about RedisBackup objects: which one runs, which one is made next, and which ones are deleted. Pure.
#pragma once

#include <vector>

#include "operator/backend/kubernetes/rendering.h"

namespace guccho::ops::kubernetes {

// Written before the first Job. Unlike the status and the uid, it survives a restore of the object.
inline constexpr const char* kBackupIdAnnotation = "guccho.io/backup-id";

// The backup's name in the store. A new object's has a part of its uid.
std::string backup_id(const json& backup);
// True if the object is a copy of one that had another uid. `cluster` may be null.
bool is_restored_backup(const json& backup, const RedisCluster* cluster);
const std::string& phase_of_backup(const json& backup);
bool has_ended(const json& backup);
bool deletes_files(const json& backup);

enum class BackupTask : uint8_t {
  kNone,
  kMake,
  kLookUp,  // it may have run, so only the store can tell its outcome
  kGiveUp,  // likewise, but its ID is unknown
};
BackupTask task_of(const json& backup, const RedisCluster* cluster);

// The final status by the result of a Job that made the backup or looked it up. Null: the result does not tell.
json status_by_result(const std::string& id, const json& result);
// True if the Job of `reporter` has listed `backup` in this field of its status.
bool is_listed_by(const json& reporter, const char* field, const json& backup);

// A cluster that was made anew has other series than its predecessor.
std::string series_of(const RedisCluster& cluster, std::string_view schedule);

// `series` has a schedule's objects, the newest first.
std::vector<const json*> obsolete_backups(const std::vector<const json*>& series);
// The name of the object to make now for the scheduled time that `due` names; empty: none. `newest` may be null.
std::string next_backup_name(const std::string& due, const json* newest, UnixMillis now);

}  // namespace guccho::ops::kubernetes
