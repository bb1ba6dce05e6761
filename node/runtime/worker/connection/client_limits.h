// Closes clients above client-output-buffer-limit or maxmemory-clients.
//
// maxmemory-clients is the node's, connections are a worker's. As in redis-server the largest client goes first. Each
// worker publishes its clients' memory, and an upper bound of its largest client that may be closed. A worker that
// finds the limit reached closes its own largest client, or wakes a worker with a larger one, which measures again and
// does the same.
#pragma once

#include <atomic>

#include "node/runtime/worker/connection/connection.h"
#include "node/runtime/worker/connection/connection_table.h"
#include "node/runtime/worker/core/worker_state.h"

namespace guccho::runtime {

class ClientLimits : public PerWorker<ClientLimits> {
 public:
  struct Uses {
    ConnectionTable& connections;
  };
  ClientLimits(WorkerState& worker, const Uses& uses) : worker_(worker), uses_(uses) {}

  void close_if_over_limit(Connection& c);
  void count_memory(Connection& c);
  // Closes the largest clients while the node is above maxmemory-clients.
  void evict();
  // The timer counts all clients anew.
  void count_all();

 private:
  bool over_output_limit(Connection& c) const;
  uint64_t memory_of_all_clients() const;

  WorkerState& worker_;
  NodeState& node_ = worker_.node();
  const Uses uses_;
  std::atomic<uint64_t> client_memory_{0};  // of the connections, as last counted
  metrics::Counter largest_client_;         // of those that maxmemory-clients may close, or more
  uint64_t evict_clients_not_before_ = 0;
};

}  // namespace guccho::runtime
