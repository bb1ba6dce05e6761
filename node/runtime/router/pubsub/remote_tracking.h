// Client-side caching for what clients of the router port read at other nodes. Those nodes name every key that changes
// (relay.h), and the worker remembers here who has read which. Only the node that runs a script knows which keys it
// reads, so that node remembers them, and names the reader when one changes.
#pragma once

#include <span>

#include "node/runtime/worker/core/tracking.h"
#include "node/runtime/worker/lookup/locate.h"
#include "node/runtime/worker/notify/invalidate.h"

namespace guccho::runtime {

// A node's report that keys have changed.
struct ChangedKeys {
  std::string_view keys;  // an array, or a null for all
  uint64_t origin = 0;    // the client that changed them; 0: unknown
  uint64_t reader = 0;    // the report is for this client alone; 0: for all
  bool here = false;      // this node is the source, and itself tells the clients that asked for prefixes
};

class RemoteTracking {
 public:
  struct Uses {
    ScriptInspector& script_inspector;
    Locator& locator;
    ConnectionTable& connections;
    Tracker& tracker;
  };
  RemoteTracking(WorkerState& worker, const Uses& uses) : worker_(worker), uses_(uses) {}

  bool has_clients() const;
  // Before a command of a client with tracking leaves. The command's messages must carry `client`, which it completes.
  void remember(const Connection& c, const commands::CommandSpec& spec, std::span<const std::string_view> args,
                bool reads_count, commands::RoutedClient& client);
  // Whether the command can invalidate a key that a client of this worker has cached.
  bool may_invalidate(const Connection& c, const commands::CommandSpec& spec,
                      std::span<const std::string_view> args) const;
  void changed(const ChangedKeys& report);
  void all_changed();
  // Invalidates keys while the table has too many, or takes too much memory.
  void keep_limit();
  void look_after_table();

 private:
  std::vector<Connection*> clients() const;
  void count();
  void tell_reader(uint64_t client, std::string_view key, uint64_t origin);
  void tell_readers(std::string_view key, uint64_t origin);

  WorkerState& worker_;
  const Uses uses_;
  TrackingTable table_;
};

}  // namespace guccho::runtime
