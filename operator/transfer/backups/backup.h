// `guccho backup`: a cut of all shards, their files, and the manifest last.
#pragma once

#include "operator/transfer/backups/catalog.h"
#include "operator/transfer/client/cluster.h"

namespace guccho::transfer {

struct BackupOrder {
  std::string id;  // empty: the present time
  std::string series;
  std::string cluster;  // empty: that of the backups that the same cluster made
  std::string loss;     // names a loss of data that the nodes may not know of
  Packing packing = {};
  // For a base of the archive. Each attempt calls `on_cut` before it reads the snapshots.
  std::function<void(const Manifest&)> on_cut = {};
  std::string known_cluster = {};  // stands for an empty `cluster`
};

// Returns the backup as the store lists it. If the cluster has one with this ID already, no other is made.
Result<Backup> back_up(Cluster& cluster, Store& store, const BackupOrder& order, const Run& run);

}  // namespace guccho::transfer
