// `guccho restore`: the cluster is touched only after the files, the rights, the room and each logged command have
// passed.
#pragma once

#include "operator/transfer/attempt.h"
#include "operator/transfer/client/cluster.h"
#include "operator/transfer/merge/merge.h"
#include "operator/transfer/store/packing.h"

namespace guccho::transfer {

struct RestoreOrder {
  std::string id;       // empty: the newest backup, or the files of the place
  std::string cluster;  // whose newest backup it is; empty: not given
  bool replaces = false;
  bool only_if_empty = false;   // a cluster with keys is no error
  bool may_be_missing = false;  // a place without any file is no error
  bool is_dry_run = false;
  bool skips_modules = false;
  bool checks_sums = true;                        // of an AOF
  std::optional<UnixMillis> time = std::nullopt;  // in the continuous archive
  AgeIdentity identity = {};
  bool shifts_ttl = false;
  uint64_t replay_memory = 0;  // as ScratchOptions::memory_limit
};

struct Restored {
  enum class Outcome : uint8_t { kRestored, kWouldRestore, kHadKeys, kNoBackup };
  struct Share {
    std::string primary;
    uint64_t keys = 0;
    uint64_t bytes = 0;
    uint64_t room = 0;  // 0: no limit
  };

  Outcome outcome = Outcome::kRestored;
  std::string id = {};  // empty: files without a manifest
  std::optional<UnixMillis> checkpoint = std::nullopt;
  std::string cluster = {};                       // whose backup it is
  std::optional<UnixMillis> time = std::nullopt;  // of the backup or the checkpoint
  uint64_t keys = 0;                              // without the expired ones
  uint64_t expired = 0;
  uint64_t evicted = 0;
  uint64_t commands = 0;  // of an AOF, or of the archive
  SkippedModules skipped = {};
  // For a dry run.
  uint64_t keys_to_delete = 0;
  std::vector<Share> shares = {};
};

Result<Restored> restore(Store& store, Cluster& cluster, const RestoreOrder& order, const Run& run);

struct RestoredSelection {
  Restored source;  // without its counts
  Merged merged;
};
// The cluster goes on serving.
Result<RestoredSelection> restore_selected(Store& store, Cluster& cluster, const RestoreOrder& order,
                                           const MergeOrder& merge, const Run& run);

// Names the checkpoint, the backup or the place for a message.
std::string source_text(const Restored& restored, const std::string& place);

}  // namespace guccho::transfer
