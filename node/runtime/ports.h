// The node's listening sockets for clients: opened at the start, opened anew by CONFIG SET of a port
// or of bind. The bus stays where it was opened: peers know it, and redis-server leaves it there too.
#pragma once

#include <map>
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
  void start(Listener& listener);

  // Lets the only worker accept while it has nothing else to do, which saves a connection one wake-up. It outlives its
  // listener, since the worker may already have an event for it.
  class WorkerAccepts final : public EventHandler {
   public:
    WorkerAccepts(Ports& ports, int socket) : ports_(ports), socket_(socket) {}
    void on_events(uint32_t events) override;
    bool serves_clients() const override { return true; }

   private:
    Ports& ports_;
    const int socket_;
  };

  Node& node_;
  NodeState& state_;
  AcceptThread thread_;
  std::map<int, WorkerAccepts> deputies_;             // by socket
  std::vector<std::unique_ptr<Listener>> listeners_;  // guarded by a pause of the thread
};

}  // namespace guccho::runtime
