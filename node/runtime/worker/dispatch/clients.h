// A worker's connections: their beginning, their timers, and their end.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <unordered_map>
#include <vector>

#include "node/metrics/counter.h"
#include "node/net/sockets.h"
#include "node/runtime/worker/connection/client_limits.h"
#include "node/runtime/worker/connection/connection.h"
#include "node/runtime/worker/connection/connection_table.h"
#include "node/runtime/worker/connection/forwarder.h"
#include "node/runtime/worker/connection/memory_gate.h"
#include "node/runtime/worker/connection/read_ahead.h"
#include "node/runtime/worker/connection/waiting_clients.h"
#include "node/runtime/worker/core/worker_state.h"
#include "node/runtime/worker/dispatch/dispatch.h"
#include "node/runtime/worker/notify/invalidate.h"
#include "node/runtime/worker/notify/publish.h"

namespace guccho::runtime {

class Clients {
 public:
  struct Uses {
    ConnectionTable& connections;
    ReadAhead& read_ahead;
    MemoryGate& memory_gate;
    ClientLimits& client_limits;
    WaitingClients& waiting;
    PubSub& pubsub;
    Tracker& tracker;
    Blocking& blocking;
    Dispatcher& dispatcher;
    const ForwarderPtr& router;
  };
  Clients(WorkerState& worker, const Uses& uses) : worker_(worker), uses_(uses) {}

  void adopt(net::Stream stream, const net::Accepted& peer, bool router, bool by_listener = false,
             PortRole role = PortRole::kPrimary);
  // The other end of the stream is this worker's router.
  void adopt_internal(net::Stream stream);
  // Inside the exclusive section: the connection's commands that wait here get its user's present rules.
  void rebind_waiting(const Connection& c);

  // The timer's part.
  void look_after(bool once_a_second);
  // As of the last timer. Any thread.
  uint64_t memory() const { return connection_memory_.value(); }

  // ---- the end ----
  // Forgets the connections that were closed in this turn.
  void reap();
  // The node stops: connections end when their commands are answered. False while a reply is still to leave.
  bool finish();

 private:
  void end_session(const Connection& c);
  void leave_blocked(const Connection& c);

  WorkerState& worker_;
  NodeState& node_ = worker_.node();
  const Uses uses_;
  const Connection::Uses for_connections_{uses_.connections, uses_.memory_gate, uses_.read_ahead, uses_.dispatcher};
  size_t internal_connections_ = 0;
  metrics::Counter connection_memory_;  // with routers' links
};

}  // namespace guccho::runtime
