// `guccho import` and `guccho takeover`.
#pragma once

#include "operator/transfer/attempt.h"
#include "operator/transfer/client/cluster.h"
#include "operator/transfer/keys/modules.h"

namespace guccho::transfer {

struct ImportOrder {
  bool replaces = false;
  bool skips_modules = false;
  std::string accepted_rewind;
};

struct Imported {
  uint64_t keys = 0;
  bool by_scan = false;
  SkippedModules skipped = {};
};

// Follows the source until a takeover ends it. After a copy by SCAN it ends by itself.
Result<Imported> import_keys(Cluster& source, Cluster& target, const ImportOrder& order, const Run& run);

struct TakeoverOrder {
  bool forces = false;  // without waiting for the import
  bool forces_after_wait = false;
  bool accepts_partial = false;
};

struct TakenOver {
  bool was_marked = false;
  bool is_complete = false;  // the import has confirmed that nothing is missing
  uint64_t keys = 0;
};

// Asks the import to catch up and end, then opens the cluster to writes.
Result<TakenOver> take_over(Cluster& target, const TakeoverOrder& order, const Run& run);

}  // namespace guccho::transfer
