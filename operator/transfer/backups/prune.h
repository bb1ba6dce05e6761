// Removes backups from a store, after it has checked those that replace them.
#pragma once

#include "operator/transfer/backups/retention.h"

namespace guccho::transfer {

struct PruneOrder {
  Retention retention = {};  // without a cluster: the only one of the series
  std::string id = {};       // instead: this backup alone, even if it is held
  bool adopts = false;       // the series' backups of 0.2.0 count as the cluster's
  bool is_dry_run = false;
};

struct Pruned {
  std::vector<std::string> removed;
  std::vector<std::pair<std::string, std::string>> held;  // the IDs and the reasons, the newest first
};

// Removes nothing unless a backup that stays passes verify().
Result<Pruned> prune(Store& store, const PruneOrder& order, UnixMillis now, const Run& run);

}  // namespace guccho::transfer
