// Reads from replicas (router-read-from), such that a connection never reads older data than it has read or written.
//
// A connection *trusts* a replica once that has applied an offset which the primary told after the connection's last
// command there. Its next command at the primary ends the trust, and so do a new socket to the replica and new owners
// of slots. To ask costs two round trips, so a connection that writes often stays with the primary.
#pragma once

#include <unordered_map>

#include "node/runtime/router/forwarding/job.h"
#include "node/runtime/router/links/upstreams.h"
#include "node/runtime/worker/connection/connection.h"

namespace guccho::runtime {

inline config::ReadFrom read_from_for(const Connection& c, const config::Config& config) {
  const bool needs_replica = c.port_role == PortRole::kReader && config.router_read_from == config::ReadFrom::kPrimary;
  return needs_replica ? config::ReadFrom::kReplica : config.router_read_from;
}

class ReplicaReads {
 public:
  // Reads at the primary before a replica is asked: after a write, and after one was found behind.
  static constexpr uint16_t kReadsAfterWrite = 4;
  static constexpr uint16_t kReadsAfterFailure = 256;

  enum class Choice : uint8_t { kPrimary, kReplica, kVerify, kDrain };

  ReplicaReads(WorkerState& worker, Upstreams& upstreams) : worker_(worker), upstreams_(upstreams) {}

  // For each command about data. `slot`: nothing unless it stays within one.
  Choice choose(const Connection& c, std::optional<Slot> slot, bool is_read);
  // Where the connection would read the slot. Null: there is no such replica.
  const cluster::NodeView* replica_for(const Connection& c, Slot slot) const;
  Upstream& upstream_to(const Connection& c, const cluster::NodeView& replica);

  bool trusts(const Connection& c, Slot slot);
  // `generation`: of the socket on which the replica answered. The slots' owners are those of the last choose().
  void trust(const Connection& c, Slot slot, const NodeId& replica, uint64_t generation);
  void distrust(const Connection& c);
  void client_gone(uint64_t client) { clients_.erase(client); }
  void clear() { clients_.clear(); }

 private:
  struct Shard {
    uint16_t reads_to_wait = 0;
    std::optional<NodeId> trusted;
    uint64_t generation = 0;
  };
  struct Client {
    std::shared_ptr<const cluster::SlotTable> slots;
    UpstreamKind kind;
    std::unordered_map<cluster::NodeIndex, Shard> shards;  // by their primary in `slots`
  };

  Shard& shard_of(const Connection& c, Slot slot);

  WorkerState& worker_;
  Upstreams& upstreams_;
  std::unordered_map<uint64_t, Client> clients_;
};

// Before a read: finds out whether a replica has all that the client may have seen.
Steps verify_replica(Job& job, ReplicaReads& reads);

}  // namespace guccho::runtime
