// `guccho restore`: all files are checked first, and only then is the cluster touched.
#pragma once

#include "operator/transfer/backups/catalog.h"
#include "operator/transfer/client/topology.h"

namespace guccho::transfer {

struct RestoreOrder {
  std::string id;  // empty: the newest backup, or the RDB files of the place
  bool replaces = false;
  bool only_if_empty = false;   // a cluster with keys is no error
  bool may_be_missing = false;  // a place without any file is no error
};

struct Restored {
  enum class Outcome : uint8_t { kRestored, kHadKeys, kNoBackup };
  Outcome outcome = Outcome::kRestored;
  std::string id = {};  // empty: RDB files without a manifest
  uint64_t keys = 0;
};

Result<Restored> restore(Store& store, Cluster& cluster, const RestoreOrder& order, const Run& run);

}  // namespace guccho::transfer
