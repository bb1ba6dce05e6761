// The parts of the RedisCluster about data that leaves or comes as a whole: backups, the first restore, an import.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "node/base/time.h"

namespace guccho::ops {

struct BackupSchedule {
  std::string name;
  std::string cron;
  int keep = 0;
  bool suspend = false;
  std::string keep_for = {};  // "30d"; empty: age keeps no backup
  friend bool operator==(const BackupSchedule&, const BackupSchedule&) = default;
};

struct ArchiveSpec {
  std::string keep_for;    // "7d"
  std::string base_every;  // "24h"
  int keep = 0;            // 0: only age keeps a chain
  int hold_millis = 0;     // 0: the program's default
  friend bool operator==(const ArchiveSpec&, const ArchiveSpec&) = default;
};

struct BackupSpec {
  std::string store_name;
  std::vector<BackupSchedule> schedules;
  std::optional<ArchiveSpec> archive = std::nullopt;
  friend bool operator==(const BackupSpec&, const BackupSpec&) = default;
};

inline constexpr std::string_view kLatestBackup = "latest";

struct RestoreSpec {
  std::string store_name;
  std::string namespace_name;  // with the next: of the cluster that was backed up; empty: this one's
  std::string cluster;
  std::string backup;
  bool may_start_empty = false;
  bool skips_modules = false;
  std::string at = {};  // a time in the archive, or "latest"; empty: `backup` counts
  friend bool operator==(const RestoreSpec&, const RestoreSpec&) = default;
};

struct FollowTls {
  std::string ca_secret_name;
  std::string secret_name;  // of a client certificate
  std::string server_name;
  friend bool operator==(const FollowTls&, const FollowTls&) = default;
};

struct FollowSpec {
  std::string address;
  std::string secret_name;
  std::optional<FollowTls> tls;
  bool skips_modules = false;
  std::string accepted_rewind = {};
  friend bool operator==(const FollowSpec&, const FollowSpec&) = default;
};

// No part of a revision.
struct TransfersSpec {
  std::optional<BackupSpec> backup;
  std::optional<RestoreSpec> restore;
  std::optional<FollowSpec> follow;
  std::string jobs = {};  // spec.jobs as a JSON object; empty: none

  const ArchiveSpec* archive() const { return backup && backup->archive ? &*backup->archive : nullptr; }
  // The name of one field that is set; empty: none is.
  std::string_view any_field() const { return backup ? "backup" : restore ? "bootstrap" : follow ? "follow" : ""; }
  friend bool operator==(const TransfersSpec&, const TransfersSpec&) = default;
};

struct BackupStatus {
  std::string last_id;
  std::optional<UnixMillis> last_time;  // of the newest backup's cut
  std::optional<UnixMillis> due;        // the first scheduled time after it
  friend bool operator==(const BackupStatus&, const BackupStatus&) = default;
};

struct ArchiveWindow {
  UnixMillis from{};
  std::optional<UnixMillis> to = std::nullopt;  // nullopt: it grows
  friend bool operator==(const ArchiveWindow&, const ArchiveWindow&) = default;
};

// While the archive is current, only `last_checkpoint` changes, and that alone causes no early write of the status.
struct ArchiveStatus {
  enum class Phase : uint8_t {
    kStarting,  // no node has reported a checkpoint yet
    kCurrent,
    kBehind,
    kUnknown,  // it was current, but the nodes that knew have restarted or are silent
  };
  Phase phase = Phase::kStarting;
  std::optional<UnixMillis> since = std::nullopt;  // no later checkpoint is known
  std::optional<UnixMillis> last_checkpoint = std::nullopt;
  std::vector<ArchiveWindow> windows = {};  // the newest ones, with a gap between any two
  std::string store_error = {};
  bool is_buffering = false;  // the archiver's end would lose writes

  // Nullopt: there is none.
  std::optional<ArchiveWindow> last_gap() const {
    if (windows.size() < 2) return std::nullopt;
    return ArchiveWindow{windows[windows.size() - 2].to.value_or(UnixMillis()), windows.back().from};
  }
  friend bool operator==(const ArchiveStatus&, const ArchiveStatus&) = default;
};

struct RestoreStatus {
  enum class Phase : uint8_t { kRunning, kRestored, kStartedEmpty, kSkipped };
  Phase phase = Phase::kRunning;
  std::string backup = {};
  uint64_t keys = 0;
  std::string progress = {};
  std::string checkpoint = {};  // its time; empty: a backup alone was restored
  std::string asked = {};       // a checksum of spec.bootstrap.restore, so that a later edit gets an event
  friend bool operator==(const RestoreStatus&, const RestoreStatus&) = default;
};

struct FollowStatus {
  enum class Phase : uint8_t {
    kRefused,
    kClaiming,  // a running cluster serves until the import has found it empty
    kCopying,
    kFollowing,
    kTakingOver,
    kTakenOver,
  };
  Phase phase = Phase::kRefused;
  std::optional<bool> complete = std::nullopt;  // after a takeover: whether the import had all of its source
  friend bool operator==(const FollowStatus&, const FollowStatus&) = default;
};

// The nodes report that they are a read-only copy, whoever runs the import.
struct StandbyStatus {
  std::string state;                   // "Copying", "Following", "Halted" or "Complete"
  std::optional<int64_t> lag_seconds;  // of the shard that is furthest behind; none: unknown
  friend bool operator==(const StandbyStatus&, const StandbyStatus&) = default;
};

struct TransfersStatus {
  std::optional<BackupStatus> backup;
  std::optional<ArchiveStatus> archive;
  std::optional<RestoreStatus> restore;
  std::optional<FollowStatus> follow;
  std::optional<StandbyStatus> standby;
  std::optional<UnixMillis> last_loss;  // the next backup may come after status.losses has dropped it
  std::string proven_jobs;              // JSON: the settings that a Job has run with; empty: no Job has worked yet

  bool is_restoring() const { return restore && restore->phase == RestoreStatus::Phase::kRunning; }
  bool follows_in(FollowStatus::Phase first, FollowStatus::Phase last) const {
    return follow && first <= follow->phase && follow->phase <= last;
  }
  // The nodes then have the directive await-data.
  bool awaits_data() const {
    return is_restoring() || follows_in(FollowStatus::Phase::kCopying, FollowStatus::Phase::kTakingOver);
  }
  friend bool operator==(const TransfersStatus&, const TransfersStatus&) = default;
};

}  // namespace guccho::ops
