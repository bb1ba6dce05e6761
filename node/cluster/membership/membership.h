// Decides which nodes belong to the cluster, and at which addresses they run.
//
// States:    a peer known from gossip or nodes.conf is Introduced. A peer that this node meets goes through
//            Handshake -> Met -> Mutual. Without `cluster-enabled yes`, a node that has never had a peer is *lone*:
//            it serves all slots and owns none. It accepts a MEET only after that directive is set at run time.
// Messages:  MEET, and the PING and PONG of a handshake. Heartbeats name further nodes, and the forgotten nodes.
// Saved:     nodes.conf lists the members and their addresses.
// Waits:     a handshake expires after the node timeout (at least 1 s). A forgotten node is banned for 60 s.
#pragma once

#include <algorithm>
#include <map>
#include <optional>
#include <string_view>
#include <variant>
#include <vector>

#include "node/cluster/common/per_node.h"
#include "node/cluster/context.h"

namespace guccho::cluster {

// Gossip cannot bring a forgotten node back for this long.
inline constexpr std::chrono::seconds kForgetBan{60};

class Membership : Context {
 public:
  using Context::Context;

  bool is_lone() const;
  // True if some peer has forgotten this node (CLUSTER FORGET) and still bans it.
  bool is_forgotten() const;
  // True if this node has completed its side of the handshake, and has no proof yet that the peer has done the same.
  bool may_not_know_us(const Node& peer) const { return std::holds_alternative<Met>(peers_[peer].state); }
  // True if this node is in a handshake with `node`, and the two disagree on the owner of some slot.
  bool disputes_slots_of(const Node& node) const;
  // Returns each forgotten node with the time at which its ban ends. Some bans may have expired already.
  const std::map<NodeId, Instant>& bans() const { return bans_; }

  // --- handshakes (handshake.cc) ---
  Answer handle(const request::Meet& r);
  // Sends the first message on a new link.
  void greet(const Node& node);
  // Uses the heartbeat to begin or advance a handshake. Returns false if the other protocols must ignore the heartbeat.
  bool admits_heartbeat(const MessageReceived& e);
  void on_ping(const Node& sender, const MessageReceived& e);
  // Called when a heartbeat carries digests. A node sends digests only to nodes that it knows, so the sender knows us.
  void on_digests(const Node& sender);
  void repeat_meet(const Node& node);
  bool has_handshake_expired(const Node& node) const;
  void give_up_handshake(const Node& node);
  Instant next_visit(const Node& node) const;

  // --- who may join (admission.cc) ---
  // Returns false if all protocols must ignore the message. `sender` is null for a node that is no member.
  bool admits_release(const Node* sender, const bus::Header& h);
  bool refuses_meets() const;
  void on_strangers_ping(const bus::Header& h);
  void review();

  // --- what nodes say about themselves and about others (addresses.cc) ---
  void announce_self();
  void on_header(const Node& sender, const bus::Header& h);
  void on_names(const Node& sender, const bus::Extensions& x);
  void on_history(const Node& sender, const bus::HistoryInfo& info);
  void on_generation(const Node& sender, const bus::Extensions& x);
  void learn_node(const bus::Gossip& entry);
  void learn_address(const Node& node, const bus::Gossip& entry);

  // --- forgetting (forget.cc) ---
  Answer handle(const request::Forget& r);
  Answer handle(const request::ForgetOnProof& r);
  void on_forgotten(const Node& sender, const std::vector<bus::ForgottenNode>& forgotten);
  // These two are parts of CLUSTER RESET.
  void leave_cluster();
  void take_new_id() { nodes_->rename(*self_, step_->rng.node_id()); }

  void audit() const;

 private:
  struct Introduced {};
  // A handshake is under way. The peer is listed under a random ID until its PONG gives the real ID.
  struct Handshake {
    // Says how the handshake opens. A MEET makes the peer add this node, and its gossip names this node's cluster. That
    // is too early if this node may still refuse the peer, or expects a particular ID. In those cases this node first
    // sends a PING without gossip (kAskWhoAnswers). If the answer is acceptable and this node began the handshake, the
    // MEET follows (kIdentified).
    enum class Opening : uint8_t { kMeetAtOnce, kAskWhoAnswers, kIdentified };
    Opening opening = Opening::kMeetAtOnce;
    NodeId expected;  // the ID that the peer must have; null accepts any ID
    Instant since{};
    bool is_disputed = false;
  };
  // This node has completed the handshake, but the peer may not have.
  struct Met {
    Instant last_meet_at{};
  };
  // The peer has shown that it lists this node too.
  struct Mutual {};
  struct Peer {
    std::variant<Introduced, Handshake, Met, Mutual> state;
    std::optional<Instant> met_at;
    Instant forgot_us_until{};  // the end of the peer's ban on this node; cleared by a PING from the peer
    bool is_too_old = false;    // its last message came from a release before kOldestPeerRelease
  };

  Millis handshake_timeout() const { return std::max(config_.node_timeout, Millis(1000)); }
  bool has_handshake_with(const Address& address, const NodeId& expected) const;
  void begin_handshake(const Address& address, uint16_t flags, const NodeId& expected);
  bool on_handshake_answer(const Node& node, const MessageReceived& e);
  void complete_handshake(const Node& node, const bus::Header& h);
  void note_mutual(const Node& peer);

  bool has_keys_alone() const;
  bool uses_databases() const;
  bool may_refuse() const;
  Status check_joiner(const bus::Header& h, bool after_its_meet) const;
  bool admits(const bus::Header& h, bool after_its_meet);
  void take_slots_for_keys();
  bool disputes_slots(const bus::Header& h) const;
  bool has_node_in_common(const bus::Message& m) const;
  bool is_from_rival_cluster(const bus::Message& m);
  void report_rival_cluster(std::string_view node);

  static Address address_of_sender(const MessageReceived& e);
  void learn_own_address(const MessageReceived& e);
  void update_address(const Node& sender, const MessageReceived& e);
  void move_node(const Node& node, const Address& address);
  void on_stranger_at_address(const Node& node, const NodeId& stranger);

  bool is_banned(const NodeId& id) const;
  bool are_judges_too_few() const;
  void forget(const Node& node, Micros ban);
  void remove(const Node& node);

  PerNode<Peer> peers_;
  std::map<NodeId, Instant> bans_;
  bool was_member_ = false;
  NodeId last_refused_;  // avoids logging the same refused node twice in a row
};

}  // namespace guccho::cluster
