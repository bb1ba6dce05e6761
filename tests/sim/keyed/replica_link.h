// A replica's link to its primary: PSYNC, the full sync, the stream and the receipts.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "node/cluster/events.h"
#include "node/discard/door.h"
#include "tests/sim/keyed/data_copy.h"

namespace guccho::sim {

class KeyedCluster;
class KeyedNode;

class ReplicaLink {
 public:
  enum class State : uint8_t { kOff, kConnecting, kTransfer, kLoading, kOnline };

  ReplicaLink(KeyedCluster& cluster, KeyedNode& self) : cluster_(cluster), self_(self) {}

  State state() const { return state_; }
  // Whether the stream of this process of the node arrives here.
  bool is_fed_by(const KeyedNode& primary) const;
  const std::string& sync_error() const { return sync_error_; }
  bool is_stalled() const;
  uint64_t boot() const { return boot_; }

  // Called at each start. A boot ID of 0 stands for a new one.
  void reset(uint64_t boot);
  void follow(const NodeId& primary);
  // Ends the link for a promotion.
  void finish();
  void tick();
  // The primary has appended to its log.
  void pull_soon();
  void pull();
  void send_receipt();
  void describe(cluster::ReplicationStatus& status) const;

 private:
  void connect();
  void continue_stream(KeyedNode& primary);
  void begin_transfer(KeyedNode& primary);
  void finish_transfer(const DataCopy& payload, const discard::Permit& permit);
  void finish_load();
  void go_online();
  void disconnect();
  bool is_intact() const;
  void later(Micros most, std::function<void()> action);

  KeyedCluster& cluster_;
  KeyedNode& self_;
  State state_ = State::kOff;
  NodeId primary_;
  KeyedNode* peer_ = nullptr;
  uint32_t peer_run_ = 0;
  timelines::TimelineName peer_timeline_;
  uint64_t connection_ = 0;  // numbers the connections, so that an action of an earlier one has no effect
  uint64_t boot_ = 0;
  bool is_pull_due_ = false;
  std::string sync_error_;
  Instant next_attempt_{};
  Instant last_io_{};
  std::optional<Instant> down_since_;
  std::optional<Instant> without_room_since_;
};

}  // namespace guccho::sim
