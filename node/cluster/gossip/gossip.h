// Sends the heartbeats that spread news through the cluster. docs/internals/flat-bus.md has the design.
//
// States:    to *watch* a peer is to send it a PING every half timeout. On the *mesh*, each node watches all others,
//            as in Redis. On the *flat bus* of a large cluster, a non-voter normally watches only its shard and the
//            voters.
// Messages:  PING, PONG and MEET. On the flat bus, a node tells all others when its role, slots or names change.
//            Digests in each heartbeat let the receiver notice that it has missed such news.
// Saved:     nothing.
// Waits:     an unanswered PING is repeated every half timeout. A very large cluster uses longer timeouts while it is
//            *forming* (being created). That ends at most two minutes after the first slots are assigned.
#pragma once

#include <optional>
#include <set>
#include <vector>

#include "node/cluster/common/per_node.h"
#include "node/cluster/context.h"

namespace guccho::cluster {

class Gossip : Context {
 public:
  using Context::Context;

  // --- whom this node watches (flat_bus.cc) ---
  bool is_flat() const { return is_flat_; }
  bool is_very_large() const;
  bool is_forming() const { return forming_until_.has_value(); }
  // Returns true if the peer or this node is a voter, or if both are in one shard.
  bool is_near(const Node& peer) const;
  bool is_watched(const Node& peer) const { return peers_[peer].is_watched; }
  void update_watch(const Node& peer);
  void update_digests();
  void tick();
  // Called after the other protocols have processed the heartbeat.
  void on_heartbeat(const Node& sender, const bus::Message& m);
  void on_event(const LightMessages& e);

  // --- heartbeats (heartbeats.cc) ---
  // The peer's link must be open.
  void send_heartbeat(const Node& to, bus::MessageType type);
  void send_ping(const Node& to);
  void ping_replicas();
  void on_event(const SignOfLifeWanted& e);
  // Answers a PING or a MEET. `to` is null for a stranger.
  void send_pong(LinkId link, const Node* to, const bus::PingBody& ping);
  // Sends a heartbeat that names no other node.
  void send_greeting(LinkId link, bus::MessageType type, const Node* to);
  // Tells `to` that this node is forgetting it, and closes the link.
  void send_farewell(const Node& to);
  // Tells all peers of this node's new role, epoch or slots.
  void broadcast_pong();
  // Sends the peer a PING. On the flat bus, queues the PING for the next batch of send_news().
  void push_news(const Node& to);
  void send_news();
  void ping_at_random();
  void ping_if_due(const Node& peer);
  Instant next_visit(const Node& peer) const;

 private:
  using Entries = std::vector<bus::Gossip>;
  struct Peer {
    bool is_watched = true;
    uint64_t named_in = 0;                 // the sequence number of our last heartbeat that named the peer
    std::optional<bus::Digests> digests;   // from the peer's last heartbeat
    std::optional<Instant> differs_since;  // the time since which this voter's state digest has differed from ours
  };

  bool must_watch(const Node& peer) const;
  Instant ping_due_after(const Node& peer, Instant answered_at) const;
  uint64_t hash_of_own_facts() const;
  bool has_unusual_work() const;
  bool has_formed() const;
  void review_forming();
  void compare_state(const Node& voter);
  void sweep();

  bus::Extensions extensions_for(const Node* to) const;
  void send_heartbeat(LinkId link, bus::MessageType type, const Node* to, bus::PingBody body);

  // entries.cc
  Entries choose_entries(const Node* to);
  bool is_worth_an_entry(const Node& node) const;
  void add_entry(const Node& node, Entries& entries);
  void add_suspects(const Node* to, Entries& entries);
  void add_slot_owners(Entries& entries);
  void add_answers(const bus::PingBody& ping, Entries& entries);
  void add_questions(Entries& entries);

  PerNode<Peer> peers_;
  bool is_flat_ = false;
  bool is_quiet_ = false;  // true if has_unusual_work() was false at the last tick
  std::optional<Instant> forming_until_;
  bus::Digests digests_;
  uint64_t announced_facts_ = 0;
  Instant next_sweep_{};
  uint64_t heartbeat_number_ = 0;
  std::set<NodeId> news_for_;
  Instant next_news_{};
  std::optional<Instant> last_random_ping_;
};

}  // namespace guccho::cluster
