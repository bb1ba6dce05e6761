// Brings selected keys into a cluster that serves. Each key is one RESTORE, so it appears whole or not at all.
#pragma once

#include "operator/transfer/attempt.h"
#include "operator/transfer/client/cluster.h"
#include "operator/transfer/merge/payloads.h"

namespace guccho::transfer {

// What the cluster has under the name of a payload.
enum class LiveKey : uint8_t { kAbsent, kEqual, kDifferent };

struct MergeOrder {
  Selection selection;
  bool overwrites = false;
  bool is_dry_run = false;
  bool skips_modules = false;
  bool may_evict = true;          // other keys of a cache
  bool returns_own_keys = false;  // so a rule over two slots has stopped before, and is no reason to refuse
  // If set, values are compared. This gets each key before the first write, and an equal key is not overwritten.
  std::function<void(const Payload&, LiveKey)> on_compared = nullptr;
  bool only_compares = false;  // neither the rights to write nor the room are checked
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
