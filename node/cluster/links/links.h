// Keeps one outbound connection to each node, and sends all messages.
//
// States:    Closed -> Connecting -> Open -> Closed, for each node. Inbound links need no state.
// Messages:  a message is sent only after the current step's file writes. It is dropped if its link is not open.
// Saved:     nothing.
// Waits:     an attempt to connect ends after FailureDetector::timeout(). An open link is replaced if a PING stays
//            unanswered.
#pragma once

#include <unordered_map>
#include <vector>

#include "node/cluster/common/per_node.h"
#include "node/cluster/context.h"
#include "node/cluster/links/health_note.h"

namespace guccho::cluster {

class Links : Context {
 public:
  using Context::Context;

  // Returns an ID with the value 0 if the link is closed.
  LinkId link_of(const Node& node) const { return peers_[node].id; }
  bool has_link(const Node& node) const { return peers_[node].state != State::kClosed; }
  bool is_open(const Node& node) const { return peers_[node].state == State::kOpen; }
  // Returns true for this node, and for a member that has an open link and is not suspected.
  bool is_reachable(const Node& node) const {
    return &node == self_ || (is_open(node) && !node.has(kUnreachable | bus::kFlagHandshake));
  }
  bool is_by_hostname(const Node& node) const { return peers_[node].is_by_hostname; }
  // Returns the node that the link leads to, or null if the link is inbound or closed.
  const Node* node_at(LinkId link) const;

  // --- connections (links.cc) ---
  void open(const Node& node);
  void close(const Node& node);
  // Closes the link after the current step's messages have been sent.
  void close_after_sending(const Node& node);
  // Replaces the link at once. Called when the node's address has changed.
  void reconnect(const Node& node);
  // Cuts a long reconnect pause short, so that the next tick connects. Called when a heartbeat arrives from the node.
  void end_pause(const Node& node);
  // Called when the peer reports that it is waiting for its disk. Resets the link's age, so that maintain() does not
  // replace the link as stuck. The disk delays the peer's answer, so a new link would not help.
  void renew(const Node& node);
  // Returns an unused link ID. Connections outside the bus, such as port probes, get their IDs here too.
  LinkId reserve() { return LinkId(next_id_++); }
  void on_event(const LinkEstablished& e);
  void on_event(const LinkFailed& e);
  void on_event(const LinkLost& e);
  void maintain(const Node& node);
  Instant next_visit(const Node& node) const;
  void audit() const;

  // --- messages (messages.cc) ---
  bus::Header make_header(bus::MessageType type, const Node* to) const;
  void send_message(LinkId link, bus::Message message);
  void send_message(const Node& to, bus::Message message);
  void send_message(const Node& to, bus::MessageType type, bus::Body body);
  void broadcast(bus::MessageType type, const bus::Body& body);
  // These three send nothing unless the receiver is known to run Guccho. send_claim() also attaches the slot
  // owners, claims and votes that this node knows (Acceptor::ledger()).
  void send_claim(const Node& to, bus::ClaimBody::Step step, const bus::Claim& claim = {});
  void send_note(const Node& to, const HealthNote& note);
  void send_note(LinkId link, const Node& to, const HealthNote& note);
  std::vector<Effect> signs_of_life() const;

  // --- pub/sub (messages.cc) ---
  void offer_light_frames(const Node& node);
  void on_event(const PublishToCluster& e);
  void on_publish(const bus::Message& m);

 private:
  enum class State : uint8_t { kClosed, kConnecting, kOpen };
  struct Peer {
    State state = State::kClosed;
    LinkId id;
    Instant since{};  // the time at which the link entered its state or was last renewed
    bool is_by_hostname = false;
    bool has_light_frames = false;
    Instant connect_after{};
    Instant hostname_tried_at{};
  };

  void begin_connecting(const Node& node, OpenLink where);
  void detach(const Node& node);
  Micros reconnect_pause(const Node& node) const;
  Instant hostname_due_at(const Node& node) const;
  Instant stuck_at(const Node& node) const;
  bus::OwnHeader make_own_header(const Node* to) const;

  PerNode<Peer> peers_;
  std::unordered_map<uint64_t, const Node*> by_id_;
  uint64_t next_id_ = 1;
};

}  // namespace guccho::cluster
