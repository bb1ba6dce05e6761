// The node's refusals, in redis-server's order.
#include "node/runtime/worker/execution/node_checks.h"

#include <fmt/core.h>

#include "node/runtime/worker/connection/memory_gate.h"

namespace guccho::runtime {

bool NodeChecks::waits_for_bus(uint32_t flags) {
  if ((flags & commands::kMayReplicate) == 0) return false;
  const bool waits = (flags & commands::kPubsub) != 0 ? node_.bus_outbox.is_full() : node_.bus_outbox.is_overfull();
  has_waiting_publishers_ |= waits;
  return waits;
}

bool NodeChecks::waits_for_receipts(pubsub::Ticket message) {
  const bool waits = !node_.bus_outbox.is_confirmed({.message = message});
  has_waiting_publishers_ |= waits;
  return waits;
}

bool NodeChecks::look_at_bus() {
  if (!has_waiting_publishers_ || node_.bus_outbox.is_full()) return false;
  has_waiting_publishers_ = false;
  return true;
}

// Returns true if the in-sync replicas are so far behind that writers wait.
bool NodeChecks::look_at_members() {
  constexpr int64_t kMostUnacknowledged = int64_t{32} << 20;
  roster_refusal_.clear();
  shard_refusal_.clear();
  const int64_t released = node_.member_gate.released();
  const int64_t head = node_.log.head();
  if (std::exchange(released_, released) != released || released >= head) stalled_since_ = 0;
  if (released >= head) return false;
  if (released < 0 && worker_.routes().has_other_server && worker_.view().acknowledges_replica) {
    const Status possible = cluster::check_in_sync_sets(worker_.view());
    roster_refusal_ = "NOREPLICAS No write can be acknowledged: " + (possible ? "" : possible.error().text);
  }
  const uint64_t now = worker_.clock().command_start;
  if (stalled_since_ == 0) stalled_since_ = now;
  if (std::chrono::nanoseconds(now - stalled_since_) < worker_.config().longest_reply_wait())
    return head - kMostUnacknowledged > released;
  const std::string_view word = worker_.view().shard_waits;
  shard_refusal_ =
      fmt::format("CLUSTERDOWN This shard can acknowledge nothing: {}", word.empty() ? "RosterUnconfirmed" : word);
  return false;
}

bool NodeChecks::look_at_files() {
  const WorkerHost::FileTrouble trouble = node_.host.file_trouble(worker_.config());
  const bool members_lag = look_at_members();
  if (!trouble.refuses_writes) {
    disk_refusal_.clear();
  } else if (disk_refusal_.empty()) {
    disk_refusal_ = node_.host.file_refusal();
  }
  const bool congested = (trouble.congested || members_lag || node_.search.is_behind()) && worker_.routes().is_primary;
  return std::exchange(writes_throttled_, congested) && !congested;
}

std::string_view NodeChecks::node_refusal(uint32_t flags) {
  memory_wait_ = false;
  if ((flags & commands::kDenyOom) != 0 && worker_.routes().is_primary && !node_.loading()) {
    const Eviction::Memory memory = uses_.eviction.ensure_memory();
    if (memory == Eviction::Memory::kNone) {
      if (worker_.config().maxmemory != 0 && node_.workers.data_memory() > worker_.config().maxmemory) {
        return "OOM command not allowed when used memory > 'maxmemory'.";
      }
      worker_.stats().memory_refusals.add();
      return kNoRoomToWrite;
    }
    memory_wait_ = memory == Eviction::Memory::kWait;
  }
  if ((flags & commands::kWrite) != 0 && worker_.routes().is_primary && !disk_refusal_.empty()) return disk_refusal_;
  if ((flags & commands::kWrite) != 0 && !roster_refusal_.empty()) return roster_refusal_;
  if ((flags & commands::kWrite) != 0 && worker_.routes().is_primary && node_.lacks_replicas(worker_.config())) {
    return "NOREPLICAS Not enough good replicas to write.";
  }
  if (node_.loading() && (flags & (commands::kLoading | commands::kViewOnly)) == 0) {
    return "LOADING Redis is loading the dataset in memory";
  }
  if (!worker_.routes().is_primary && !worker_.config().replica_serve_stale_data && !node_.host.link_to_primary_up() &&
      (flags & commands::kStale) == 0) {
    return "MASTERDOWN Link with MASTER is down and replica-serve-stale-data is set to 'no'.";
  }
  return {};
}

}  // namespace guccho::runtime
