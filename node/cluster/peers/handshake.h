// Meets nodes, and learns their addresses.
#pragma once

#include <string>

#include "node/cluster/context.h"

namespace guccho::cluster {

class Handshakes : Context {
 public:
  using Context::Context;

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
