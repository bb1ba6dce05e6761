// Fetches a chain up to a checkpoint, and sorts its bytes by shard into temporary files.
#pragma once

#include <deque>

#include "operator/transfer/backups/checkpoint_search.h"
#include "operator/transfer/store/spool.h"

namespace guccho::transfer {

// The shard's data at the checkpoint is its snapshot and then its commands, restricted to `slots`.
struct ShardLog {
  std::optional<Input> base = std::nullopt;  // nullopt: the shard came later, and has `snapshot`
  Spool snapshot = {};
  int64_t first = 0;  // the offset of the first command
  Spool commands = {};
  SlotSet slots = {};
  uint64_t keys = 0;
  uint64_t memory = 0;  // the most that these slots took at a checkpoint; 0: not known

  uint64_t bytes() const { return (base ? base->file.size : snapshot.size()) + commands.size(); }
};

struct ShardLogs {
  UnixMillis checkpoint{};
  uint64_t keys = 0;
  std::deque<ShardLog> shards = {};
};

// Checks each segment that the checkpoint needs, and reads no other.
Result<ShardLogs> fetch_shard_logs(Store& store, const Backup& base, const FoundCheckpoint& checkpoint,
                                   const AgeIdentity& identity, const Run& run);

}  // namespace guccho::transfer
