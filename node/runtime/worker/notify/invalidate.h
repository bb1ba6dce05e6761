// Client-side caching on one worker: it remembers the readers of keys, and tells its own connections of changes.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "node/runtime/worker/connection/connection.h"
#include "node/runtime/worker/connection/connection_table.h"
#include "node/runtime/worker/connection/forwarder.h"
#include "node/runtime/worker/core/tracking.h"
#include "node/runtime/worker/core/worker_state.h"

namespace guccho::runtime {

class Tracker : public PerWorker<Tracker> {
 public:
  struct Uses {
    ConnectionTable& connections;
    const ForwarderPtr& router;
  };
  Tracker(WorkerState& worker, const Uses& uses) : worker_(worker), uses_(uses) {}

  // The connection is gone or switched it off; other workers forget its prefixes in their next turn.
  void leave(Connection& c);

  // ---- with the keys' partitions ----
  void remember_keys(const commands::CommandSpec& spec, std::span<const std::string_view> args,
                     const commands::Caller& caller);
  void remember_key(std::string_view key, TrackingTable::Reader reader);
  bool is_wanted(const Partition& partition) const { return !partition.readers.empty() || !state_.prefixes.empty(); }
  // A key that somebody may have read was changed by a client, or by nobody (0).
  void touch(Partition& partition, std::string_view key, uint64_t origin);
  // Inside the exclusive section.
  void all_keys_changed();
  void trim_table();
  void send_broadcasts();

  // ---- on the clients' worker ----
  void deliver_own_invalidations();
  void deliver_invalidation(const Invalidation& invalidation);
  void deliver_broadcast(const BroadcastKeys& broadcast);
  // To a connection of this worker. No keys: all of them. `origin`: the client that has changed them, if its reply
  // may still be on its way.
  void send_invalidation(Connection& c, const std::vector<std::string>& keys, uint64_t origin = 0);
  // To a connection of this worker that another one has named for REDIRECT.
  static void send_redirected(Connection& to, const std::vector<std::string>& keys);
  void redirection_broke(uint64_t client, uint64_t to);

 private:
  void invalidate_readers(Partition& partition, std::string_view key, uint64_t origin);
  BroadcastKeys& changed_with(const std::string& prefix);
  // An invalidation of a connection on worker `of_worker` for one that lives here; no keys: all of them.
  void deliver_redirected(uint64_t to, uint64_t of, uint16_t of_worker, const std::vector<std::string>& keys);

  WorkerState& worker_;
  NodeState& node_ = worker_.node();
  const Uses uses_;
  TrackingState& state_ = worker_.tracking();
  std::vector<commands::KeyPosition> key_scratch_;
};

}  // namespace guccho::runtime
