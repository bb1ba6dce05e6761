// The node's listening sockets for clients: opened at the start, opened anew by CONFIG SET of a port
// or of bind. The bus stays where it was opened: peers know it, and redis-server leaves it there too.
#pragma once

#include <memory>
#include <vector>

#include "node/base/result.h"
#include "node/config/config.h"
#include "node/runtime/accept_thread.h"
#include "node/runtime/listener.h"

namespace guccho::runtime {

class Node;
class NodeState;

class Ports {
 public:
  Ports(Node& node, NodeState& state) : node_(node), state_(state) {}

  // At the start. The bus is among them.
  Status open();
  // Inside the exclusive section: the thread begins to accept.
  void start();
  // Inside the exclusive section: listens where `fresh` says. The error is CONFIG SET's.
  Status reopen(const config::Config& old, const config::Config& fresh);
  // Any thread. No connection reaches a worker afterwards.
  void close();

 private:
  // Opens the listeners that the live settings of `config` have and this node lacks: all or none.
  Result<std::vector<std::unique_ptr<Listener>>> open_listeners(const config::Config& config) const;

  Node& node_;
  NodeState& state_;
  AcceptThread thread_;
  std::vector<std::unique_ptr<Listener>> listeners_;  // guarded by a pause of the thread
};

}  // namespace guccho::runtime
