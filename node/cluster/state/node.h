// What the core remembers about one node of the cluster. Internal to node/cluster.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "node/cluster/events.h"
#include "node/cluster/peer_version.h"
#include "node/cluster/view.h"

namespace guccho::cluster {

struct Node;

inline constexpr uint16_t kUnreachable = bus::kFlagFail | bus::kFlagPfail;

// A voter told us that it cannot reach the node.
struct FailureReport {
  NodeId reporter;
  Instant at;
};

struct Node {
  // What gossip about it says (heartbeat.cc) lies together: each message looks at a tenth of all nodes.
  NodeId id;
  uint16_t flags = 0;       // bus::NodeFlag
  uint16_t port = 0;        // base port: of TLS when the bus uses TLS
  uint16_t other_port = 0;  // the port of the other kind
  uint16_t bus_port = 0;
  uint16_t slot_count = 0;
  bool link_open = false;
  bool link_light = false;  // see UseLightFrames
  // Our connection to it. Value 0: none. `link_open` says whether it is established.
  LinkId link;
  uint64_t gossip_round = 0;         // in which it was last chosen
  std::string ip;                    // empty: not known
  std::optional<Instant> ping_sent;  // of the oldest unanswered PING, or of the first failed attempt to connect
  std::optional<Instant> pong_received;

  std::string hostname;
  bus::ClientAddress client;
  std::string zone;
  bus::Placement placement;
  bool ports_confirmed = false;  // see NodeView
  NodeId shard_id;
  // The owner of slots that led its shard when this process started, or null. It tells shards apart until their IDs are
  // heard, which nodes.conf does not keep.
  NodeId primary_at_start;

  Node* primary = nullptr;      // of a replica; null: none or not known yet
  std::vector<Node*> replicas;  // of a primary, ascending by id
  ConfigEpoch config_epoch;
  ConfigEpoch slots_epoch;  // of the newest list of its slots that was compared with the table
  // The node's slots as a bitmap; SlotOwners::of rebuilds it when it is stale.
  std::shared_ptr<const SlotSet> slots;
  bool slots_stale = false;
  std::string slot_text;  // for nodes.conf; likewise
  bool slot_text_stale = false;

  Instant link_since{};     // when it was asked for
  Instant connect_after{};  // do not try again before
  // Our link leads to what its host name says, not to `ip`; and when that was last tried.
  bool link_by_name = false;
  Instant name_tried{};

  Instant last_ping{};  // when the newest PING left
  // PINGs and MEETs that left on our link to it, and how many of them are answered or never will be. After an absence,
  // the PONG to this PING shows that it knows us still, and its current epoch (absence.cc).
  uint64_t pings_sent = 0;
  uint64_t pongs_received = 0;
  uint64_t asked_ping = 0;
  CurrentEpoch epoch_answered;
  bool pinged_us = false;                // later than its handshake with us could have lasted: it knows us
  Instant forgot_us_until{};             // it sent a farewell, and no PING since
  Instant heard{};                       // last message of any kind from it
  std::optional<Instant> heard_serving;  // last message in which it said that it serves
  Instant late_until{};                  // its messages until then may have waited in the network
  bool failed_before_start = false;      // by nodes.conf
  std::optional<Instant> stood_at;       // its last request for votes
  bool answered_here = false;            // it answered a PING since this process started

  // For answers.cc and port_probes.cc.
  bool is_known_late = false;               // the judges have been asked about its outstanding answer
  bool lacks_our_answer = false;            // by its own word, so it may vote against this node
  Instant pinged_at{};                      // its last PING to this node, or a message that stood for one
  std::optional<Instant> only_sends_since;  // its first PING since this node began to wait for an answer
  Instant heard_inbound{};                  // its last message on a link that it opened
  Instant port_failed_at{};

  // Of a handshake: who must answer, null: whoever does; and whether it did, on the present link.
  NodeId expected;
  bool recognised = false;
  bool disputed = false;                  // this node knows other owners of its slots (admission.cc)
  Instant known_since{};                  // when the handshake began or the node was added
  std::optional<Instant> met_at;          // when a handshake with it was completed
  Instant met_again{};                    // when it was last asked again to meet us
  std::optional<Instant> voted_time;      // when we last voted for a replica of this primary
  NodeId voted_replica;                   // which one
  std::optional<Instant> orphaned_since;  // a primary whose last working replica is gone

  bool knows_our_slots = true;  // a replica of ours: as they are since they last changed hands as a whole
  ReplOffset offset;
  bool takes_extensions = false;  // it set the extension flag: host names may be sent
  bool takes_shard_id = false;    // it sent a 7.2 extension: shard ids may be sent
  bool asks_first = false;        // of a handshake: PING comes before MEET
  PeerVersion version;
  bus::GenerationInfo generation;
  bool generation_heard = false;  // since this process started
  bus::HistoryInfo told;          // by its last heartbeat
  Instant told_at{};
  bus::ShardRoot root;  // of a primary (roots.cc)
  // For incarnation.cc.
  uint32_t incarnation = 0;
  timelines::TimelineHistory former_copy;  // of an earlier incarnation that was a primary (twin_writes.cc)
  Instant former_told_at{};
  std::optional<Instant> answered_on_link;  // when that incarnation last answered on the present link
  std::optional<Instant> rejected_us_at;
  bus::OwnHeader own;                    // as last heard and meant: by which list it votes
  uint64_t promises_of_list = 0;         // the tag of the list that it held when it last sent its promises
  Instant promises_at{};                 // ... and when that came
  std::optional<bus::Digests> digests;   // of its last heartbeat
  std::optional<Instant> differs_since;  // a voter's digest of the state, from this node's
  bool is_watched = true;                // at its last visit (peers.cc)
  size_t watch = 0;                      // its place in Membership's watches
  NodeIndex view_index = kNoNode;        // in the view that is being made

  bool has(uint16_t flag) const { return (flags & flag) != 0; }
  void set(uint16_t flag) { flags = static_cast<uint16_t>(flags | flag); }
  void clear(uint16_t flag) { flags = static_cast<uint16_t>(flags & ~flag); }
  bool is_primary() const { return has(bus::kFlagPrimary); }
  bool is_replica() const { return has(bus::kFlagReplica); }
  bool in_handshake() const { return has(bus::kFlagHandshake); }
  bool pfail() const { return has(bus::kFlagPfail); }
  bool pfail_now() const { return pfail() && !suspicion_private_; }
  bool is_reported() const { return !reports_.empty(); }
  bool failed() const { return has(bus::kFlagFail); }
  bool owns_slots() const { return slot_count > 0; }
  // The primary whose slots this node speaks for: itself, or its primary.
  Node& shard_primary() { return is_replica() && primary != nullptr ? *primary : *this; }
  bool is_guccho() const { return version.is_guccho(); }
  // Only who spoke since this process started, and without our mark, is known to be a redis-server: of the others we
  // know no more than that they are silent.
  bool is_redis() const { return !is_guccho() && heard != Instant{}; }

 private:
  friend class FailureDetector;
  bool suspicion_private_ = false;
  bool failed_as_owner_ = false;
  Instant failed_at_{};
  std::vector<FailureReport> reports_;
};

inline bool slot_primary(const Node& n) {
  return n.is_primary() && n.owns_slots();
}

inline void on_new_link(Node& node) {
  // Answers to what went out on the old link will not come.
  if (node.pongs_received < node.asked_ping) node.asked_ping = node.pings_sent + 1;
  node.pongs_received = node.pings_sent;
}

inline void on_pong_of_link(Node& node, const bus::Header& h) {
  if (node.pongs_received < node.pings_sent) ++node.pongs_received;
  node.epoch_answered = h.current_epoch;
}

}  // namespace guccho::cluster
