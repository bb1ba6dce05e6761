// `guccho backup --follow`: one chain after another, each a base backup and the writes behind it.
#pragma once

#include "operator/transfer/backups/backup.h"
#include "operator/transfer/backups/retention.h"

namespace guccho::transfer {

struct ArchiveOrder {
  BackupOrder base;
  Retention retention;  // without a limit, nothing is pruned
  Millis base_every{};
  Millis hold{};
};

struct Archived {
  std::string id;  // of the last chain
  UnixMillis checkpoint{};
  bool was_standby = false;  // at its end, another archiver wrote that chain
};

// Runs until `run.stop`, and then stores a last checkpoint until `deadline`. The store must work until then too.
Result<Archived> keep_archive(Cluster& cluster, Store& store, const ArchiveOrder& order, const Run& run,
                              const std::stop_token& deadline);

}  // namespace guccho::transfer
