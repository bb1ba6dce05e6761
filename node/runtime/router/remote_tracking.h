// Client-side caching for what clients of the router port read at other nodes. Those nodes name every key that changes
// (relay.h), and the worker remembers here who has read which.
#pragma once

#include <span>

#include "node/runtime/worker/core/tracking.h"

namespace guccho::runtime {

class Worker;

class RemoteTracking {
 public:
  explicit RemoteTracking(Worker& worker) : worker_(worker) {}

  bool has_clients() const;
  // Before a command of a client with tracking leaves.
  void remember(const Connection& c, const commands::CommandSpec& spec, std::span<const std::string_view> args);
  // `keys`: an array, or a null for all. `here`: at this node, which tells those itself who asked for prefixes.
  void changed(std::string_view keys, bool here);
  void all_changed();

 private:
  std::vector<Connection*> clients() const;
  void tell_readers(std::string_view key);

  Worker& worker_;
  TrackingTable table_;
};

}  // namespace guccho::runtime
