// The connections whose next command waits for a pause or a lock, and the count of the clients that wait for no key.
#pragma once

#include <string>
#include <unordered_set>
#include <vector>

#include "node/runtime/worker/connection/connection.h"
#include "node/runtime/worker/connection/connection_table.h"
#include "node/runtime/worker/connection/forwarder.h"
#include "node/runtime/worker/core/worker_state.h"

namespace guccho::runtime {

class WaitingClients {
 public:
  struct Uses {
    ConnectionTable& connections;
    const ForwarderPtr& router;
  };
  WaitingClients(WorkerState& worker, const Uses& uses) : worker_(worker), uses_(uses) {}

  // The connection's next command is dispatched again after release_paused().
  void pause_client(Connection& c, bool command_blocks);
  size_t paused_clients() const { return paused_.size(); }
  void release_paused();

  // The connection's command is dispatched again at its turn.
  void hold_for_lock(Connection& c);
  void release_for_lock(uint64_t client);

  // The connection stays held, with its reply, until no keyspace has anything left to free.
  void release_after_frees(uint64_t client);
  bool awaits_frees() const { return !after_frees_.empty(); }
  void look_at_frees();

  // In the next turn, the command of this client of the router port goes to the node that serves it then.
  void forward_later(uint64_t client_id, std::string request);

  // Renews the statistics.
  void count_blocked();
  // So many connections wait for WAIT and the like.
  void set_deferred(size_t count);

 private:
  void release(uint64_t client);

  WorkerState& worker_;
  const Uses uses_;
  std::vector<uint64_t> paused_;
  std::unordered_set<uint64_t> at_locks_;
  std::vector<uint64_t> after_frees_;
  size_t deferred_ = 0;
};

}  // namespace guccho::runtime
