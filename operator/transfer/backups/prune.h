// Removes backups from a store, after it has checked those that replace them.
#pragma once

#include <map>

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
  std::vector<std::pair<std::string, std::string>> held;         // the IDs and the reasons, the newest first
  std::vector<std::pair<std::string, std::string>> spared = {};  // old chains that stay for now, and why
  // The number of backups that the order does not cover, by their cluster and their series.
  std::map<std::pair<std::string, std::string>, size_t> left_out = {};
};

// Removes nothing unless a backup that stays passes verify().
Result<Pruned> prune(Store& store, const PruneOrder& order, UnixMillis now, const Run& run);

}  // namespace guccho::transfer
