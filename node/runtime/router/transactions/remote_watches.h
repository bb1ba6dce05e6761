// A client's WATCH at other nodes. Each has a connection of its own.
#pragma once

#include <memory>
#include <vector>

#include "node/runtime/router/links/upstreams.h"

namespace guccho::runtime {

struct RemoteWatch {
  NodeId owner;  // of its keys, by the view
  std::unique_ptr<Lease> lease = nullptr;
  uint64_t generation = 0;  // of the socket that has it
  Database db = {};         // selected there
  bool asking = false;
};

struct RemoteWatches {
  std::vector<RemoteWatch> at;
  bool lost = false;  // one of them, so EXEC answers as if a key had changed
};

}  // namespace guccho::runtime
