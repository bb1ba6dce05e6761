// The data that a restore's order names in a place.
#pragma once

#include "operator/transfer/backups/catalog.h"
#include "operator/transfer/restore/restore_data.h"

namespace guccho::transfer {

struct RestoreSource {
  std::unique_ptr<RestoreData> data = nullptr;    // null: the place is empty, and that is no error
  std::string cluster = {};                       // empty: files without a manifest
  std::optional<UnixMillis> time = std::nullopt;  // of the backup or the checkpoint
  Catalog catalog = {};
  ClusterIdentity target = {};
};

Result<RestoreSource> find_source(Store& store, Cluster& cluster, const RestoreOrder& order, const Run& run);

// After a restore of a named backup or time with `keys`. Much fuller backups would make a later restore of the newest
// state suspect a loss, so each of them gets a Rollback note.
Status note_rollback(Store& store, const RestoreSource& source, uint64_t keys);

}  // namespace guccho::transfer
