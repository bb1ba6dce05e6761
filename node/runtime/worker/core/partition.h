// A partition: the slots with one remainder by the number of workers, with their keys and all that refers to these.
// Whoever holds its lock may use it (held_partitions.h). The worker of the same index is its *keeper*, which runs its
// timers and its background work.
#pragma once

#include <atomic>
#include <set>
#include <string>

#include "node/dataset/databases.h"
#include "node/metrics/counter.h"
#include "node/migration/leaving_keys.h"
#include "node/runtime/worker/core/blocked_clients.h"
#include "node/runtime/worker/core/partition_set.h"
#include "node/runtime/worker/core/tracking.h"
#include "node/runtime/worker/core/watch_table.h"

namespace guccho::runtime {

struct alignas(64) Partition {
  Partition(uint16_t its_index, uint16_t count, size_t database_count)
      : index(its_index), databases(its_index, count, database_count) {}

  // Blocked clients must be served before the next command may see the keys.
  bool is_unsettled() const { return blocked.has_ready() || !needed_by_waiters.empty(); }

  const uint16_t index;
  // Of the last holder. No later holder may go back behind them.
  UnixMillis now{};
  uint64_t routes_version = 0;
  dataset::Databases databases;
  migration::LeavingKeys leaving;
  // The clients that watch its keys, cache them, or wait for them.
  WatchTable watches;
  TrackingTable readers;
  BlockedClients blocked;
  // Keys that are ready, and whose first waiter cannot be served yet: it needs other partitions, it has met a pause of
  // writes, or it needs a slot that a transaction has locked.
  std::set<std::string> deferred_keys;
  PartitionSet needed_by_waiters;
  std::set<std::string> paused_keys;
  std::set<std::string> locked_keys;
  std::set<uint64_t> locked_clients;  // they have a place in the lock table

  // ---- any thread ----
  // The keeper has work here that its timers do not know of. A holder that sets it wakes the keeper later.
  alignas(64) std::atomic<bool> needs_keeper{false};
  std::atomic<uint64_t> next_deadline{0};  // BlockedClients::next_deadline()
  metrics::Counter blocked_clients;
  metrics::Counter tracked_keys;
  metrics::Counter tracked_items;
};

}  // namespace guccho::runtime
