// Meets nodes, and learns their addresses.
#pragma once

#include <string>

#include "node/cluster/config.h"
#include "node/cluster/messages/heartbeat.h"
#include "node/cluster/peers/admission.h"
#include "node/cluster/peers/links.h"
#include "node/cluster/queries/bus_timing.h"
#include "node/cluster/queries/shards.h"
#include "node/cluster/refusal.h"
#include "node/cluster/state/membership.h"
#include "node/cluster/state/node.h"
#include "node/cluster/state/save_requests.h"
#include "node/cluster/state/step_context.h"

namespace guccho::cluster {

struct HandshakesUses {
  const Config& config_;
  StepContext& step_;
  SaveRequests& saves_;
  Membership& nodes_;
  Node* const self_;
  const BusTiming& timing_;
  const Shards& shards_;
  Heartbeats& heartbeats_;
  Links& links_;
  Admission& admission_;
};

class Handshakes : private HandshakesUses {
 public:
  explicit Handshakes(const HandshakesUses& uses) : HandshakesUses(uses) {}

  // `expected`: who must answer there; null: whoever does.
  OrRefusal<void> start_handshake(const std::string& ip, uint16_t port, uint16_t bus_port, const NodeId& expected);
  void learn_own_address(const MessageReceived& e);
  void on_meet(const MessageReceived& e);
  // False: it did not complete the handshake. It may go on, or have ended (then the node is gone).
  bool on_handshake_pong(Node& node, const MessageReceived& e);
  void update_address(Node& sender, const MessageReceived& e);
  bool handshake_expired(const Node& n) const;
  void apply_announce();

 private:
  bool handshake_in_progress(const std::string& ip, uint16_t bus_port, const NodeId& expected) const;
  Node* add_handshake_node(const std::string& ip, uint16_t port, uint16_t other, uint16_t bus_port, bool meet,
                           const NodeId& expected);
};

}  // namespace guccho::cluster
