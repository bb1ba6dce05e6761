// Whether the node as a whole takes a command now: by its memory, its files, its replicas and its cluster bus.
#pragma once

#include <string>

#include "node/runtime/worker/core/worker_state.h"
#include "node/runtime/worker/execution/eviction.h"

namespace guccho::runtime {

class NodeChecks {
 public:
  struct Uses {
    Eviction& eviction;
  };
  NodeChecks(WorkerState& worker, const Uses& uses) : worker_(worker), uses_(uses) {}

  // Whether the node as a whole takes a command with these flags now; the error text otherwise.
  std::string_view node_refusal(uint32_t flags);
  // After node_refusal(): the command must wait until keys are evicted.
  bool waits_for_eviction() const { return memory_wait_; }
  // False if node_refusal() certainly takes such a command at once.
  bool may_refuse(uint32_t flags, Slot slot) const {
    const config::Config& config = worker_.config();
    if (!shard_refusal_.empty()) return true;
    const bool needs_memory = (flags & commands::kDenyOom) != 0 && (config.maxmemory != 0 || memory_limit() != 0);
    if (needs_memory && !uses_.eviction.has_room(slot)) return true;
    if ((flags & commands::kWrite) != 0 &&
        (config.min_replicas_to_write != 0 || !disk_refusal_.empty() || !roster_refusal_.empty()))
      return true;
    return node_.loading() ||
           (!config.replica_serve_stale_data && !worker_.routes().is_primary && !node_.host.link_to_primary_up());
  }
  // The error for writes while the files fail; else empty.
  const std::string& disk_refusal() const { return disk_refusal_; }
  // The error for each command on data once replies have waited too long for the in-sync replicas; else empty.
  const std::string& shard_refusal() const { return shard_refusal_; }
  // The AOF, an in-sync replica or the search indexes are so far behind that writes wait.
  bool are_writes_throttled() const { return writes_throttled_; }
  bool waits_for_bus(uint32_t flags);
  bool waits_for_receipts(pubsub::Ticket message);
  bool has_waiting_publishers() const { return has_waiting_publishers_; }

  // The worker calls these in each turn. They return whether paused clients may go on.
  bool look_at_files();
  bool look_at_bus();

 private:
  bool look_at_members();

  WorkerState& worker_;
  NodeState& node_ = worker_.node();
  const Uses uses_;
  std::string disk_refusal_;
  std::string roster_refusal_;
  std::string shard_refusal_;
  int64_t released_ = 0;        // at the last look
  uint64_t stalled_since_ = 0;  // in nanoseconds; 0: no reply waits, or `released_` has just grown
  bool has_waiting_publishers_ = false;
  bool writes_throttled_ = false;
  bool memory_wait_ = false;
};

}  // namespace guccho::runtime
