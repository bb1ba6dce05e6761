// Brings selected keys into a cluster that serves. Each key is one RESTORE, so it appears whole or not at all.
#pragma once

#include "operator/transfer/attempt.h"
#include "operator/transfer/client/cluster.h"
#include "operator/transfer/merge/payloads.h"

namespace guccho::transfer {

struct MergeOrder {
  Selection selection;
  bool overwrites = false;
  bool is_dry_run = false;
  bool skips_modules = false;
};

struct Merged {
  uint64_t keys = 0;         // that were written
  uint64_t kept = 0;         // the cluster had them, and they stay
  uint64_t overwritten = 0;  // of `keys`, as counted before the first write
  uint64_t expired = 0;
  SkippedModules skipped = {};
};

// Checks the rights and the room before it writes. An error says whether keys were changed.
Result<Merged> merge_keys(const Payloads& payloads, Cluster& cluster, const MergeOrder& order, const Run& run);
// Copies the selected keys of a running server or cluster once, by SCAN and DUMP.
Result<Merged> import_selected(Cluster& source, Cluster& cluster, const MergeOrder& order, const Run& run);

}  // namespace guccho::transfer
