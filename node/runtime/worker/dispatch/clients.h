// A worker's connections: their beginning, their limits, and their end.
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
#include "node/runtime/worker/connection/connection.h"

namespace guccho::runtime {

class NodeState;
class Worker;

class Clients {
 public:
  Clients(Worker& worker, NodeState& node) : worker_(worker), node_(node) {}

  std::unordered_map<uint64_t, std::unique_ptr<Connection>>& all() { return connections_; }
  Connection* find(uint64_t id) {
    const auto it = connections_.find(id);
    return it == connections_.end() ? nullptr : it->second.get();
  }
  void adopt(net::Stream stream, const net::Accepted& peer, bool router, bool by_listener = false);
  // The other end of the stream is this worker's router.
  void adopt_internal(net::Stream stream);
  // The connection goes on in the next turn.
  void release_later(uint64_t client_id);
  // As release_later(), while its command, a client's of the router port, goes to the node that serves it now.
  void forward_later(uint64_t client_id, std::string request);
  // Inside the exclusive section: the connection's commands that wait here get its user's present rules.
  void rebind_waiting(const Connection& c);

  // A connection borrows it to read long requests.
  resp::Buffer& spare_input() { return spare_input_; }

  // ---- limits ----
  void close_if_over_limit(Connection& c);
  void count_memory(Connection& c);
  // Closes the largest clients while the node is above maxmemory-clients.
  void evict();
  // The timer's part.
  void look_after(bool once_a_second);
  // As of the last timer. Any thread.
  uint64_t memory() const { return connection_memory_.value(); }

  // ---- clients that wait ----
  void count_blocked();
  // Ends the blocking command of the connection if it waits at a worker. The connection then ends without a reply.
  void cancel_blocked(const Connection& c);
  // The client is gone.
  void forget_blocked(uint64_t client);
  void forget_blocked(std::span<const uint64_t> clients) {
    for (const uint64_t client : clients) forget_blocked(client);
  }

  // ---- the end ----
  void close_later(Connection& connection) { dead_.push_back(connection.id); }
  bool has_closed() const { return !dead_.empty(); }
  // Forgets the connections that were closed in this turn.
  void reap();
  // Within the turn of a script, where reap() cannot run: other workers forget their blocking commands.
  void tell_of_dead();
  // The node stops: connections end when their commands are answered. False while a reply is still to leave.
  bool finish();

 private:
  void end_session(const Connection& c);
  bool over_output_limit(Connection& c) const;
  uint64_t memory_of_all_clients() const;
  void leave_blocked(const Connection& c);

  Worker& worker_;
  NodeState& node_;
  std::unordered_map<uint64_t, std::unique_ptr<Connection>> connections_;
  size_t internal_connections_ = 0;
  resp::Buffer spare_input_;
  std::vector<uint64_t> dead_;
  size_t dead_told_ = 0;                    // of dead_, those that other workers know of already
  size_t deferred_ = 0;                     // connections that wait for WAIT and the like, when last counted
  std::atomic<uint64_t> client_memory_{0};  // of the connections, as last counted
  metrics::Counter connection_memory_;      // the same with those of routers
  metrics::Counter largest_client_;         // of those that maxmemory-clients may close, or more
  uint64_t evict_clients_not_before_ = 0;
};

}  // namespace guccho::runtime
