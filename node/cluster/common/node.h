// What gossip says about one node. Changes go through NodeTable. Protocols keep other per-node state in a PerNode.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "node/cluster/peer_version.h"

namespace guccho::cluster {

inline constexpr uint16_t kUnreachable = bus::kFlagFail | bus::kFlagPfail;

struct Address {
  std::string ip;           // empty if it is unknown
  uint16_t port = 0;        // the TLS port if the bus uses TLS, and otherwise the plaintext port
  uint16_t other_port = 0;  // the plaintext port if the bus uses TLS, and otherwise the TLS port
  uint16_t bus_port = 0;
  friend bool operator==(const Address&, const Address&) = default;
};

struct Node {
  NodeId id;
  // After a node is removed, a new node may get the same index, but never the same serial number.
  uint32_t index = 0;
  uint64_t serial = 0;
  uint16_t flags = 0;  // bus::NodeFlag

  // --- where it is ---
  Address address;
  bool ports_confirmed = false;  // the node itself has announced its ports since this process started
  std::string hostname;
  bus::ClientAddress client;
  std::string zone;
  bus::Placement placement;

  // --- its shard ---
  NodeId shard_id;
  // A second name for the shard: the ID of the primary that owned its slots in nodes.conf when this process started.
  // A replica takes the value from its primary. The value tells shards apart where `shard_id` is unknown or unreliable,
  // for example before the first heartbeats have arrived.
  NodeId primary_at_start;
  const Node* primary = nullptr;      // null for a primary, and for a replica whose primary is unknown
  std::vector<const Node*> replicas;  // ascending by ID
  uint32_t replicas_gained = 0;       // grows each time a node becomes a replica of this one
  ConfigEpoch config_epoch;
  uint16_t slot_count = 0;

  // --- from the header of its last message ---
  PeerVersion version;
  bool takes_extensions = false;
  bool takes_shard_id = false;
  ReplOffset offset;
  bus::OwnHeader own;

  // --- from its last heartbeat ---
  bus::GenerationInfo generation;
  bool generation_heard = false;  // true if `generation` has arrived since this process started
  bus::HistoryInfo told;
  Instant told_at{};

  bool has(uint16_t flag) const { return (flags & flag) != 0; }
  bool is_primary() const { return has(bus::kFlagPrimary); }
  bool is_replica() const { return has(bus::kFlagReplica); }
  bool in_handshake() const { return has(bus::kFlagHandshake); }
  // Returns true for another member of the cluster.
  bool is_peer() const { return !has(bus::kFlagMyself | bus::kFlagHandshake); }
  bool pfail() const { return has(bus::kFlagPfail); }
  bool failed() const { return has(bus::kFlagFail); }
  bool owns_slots() const { return slot_count > 0; }
  bool is_guccho() const { return version.is_guccho(); }
  bool is_other_server() const { return version.is_other_server(); }
  const Node& shard_primary() const { return is_replica() && primary != nullptr ? *primary : *this; }
};

inline bool is_slot_owner(const Node& n) {
  return n.is_primary() && n.owns_slots();
}

inline bool has_place(const Node& n) {
  return !n.zone.empty() || !n.placement.machine.empty();
}

inline const Node& primary_or_self(const Node& n) {
  return *(n.primary != nullptr ? n.primary : &n);
}

inline bool are_of_one_shard(const Node& a, const Node& b) {
  return &primary_or_self(a) == &primary_or_self(b) || a.primary == &b || b.primary == &a ||
         (!a.shard_id.is_null() && a.shard_id == b.shard_id);
}

// Returns the first 64 bits of the ID. Heartbeats use this short form, for example to name the target of a slot move.
inline uint64_t short_name(const NodeId& id) {
  return timelines::name_of(id.view()).value;
}

inline bool has_announced_move(const Node& source, const Node& target) {
  return source.told.move_target == short_name(target.id);
}

}  // namespace guccho::cluster
