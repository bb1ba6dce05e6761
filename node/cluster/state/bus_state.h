// To whom this node sends heartbeats, and how long their answers take (flat_bus.cc).
#pragma once

#include <cstdint>
#include <optional>

#include "node/bus/message.h"

namespace guccho::cluster {

struct BusState {
  bool is_flat = false;   // the cluster is large, and all its members know digests
  bool is_quiet = false;  // this node has no work for which it must hear all others
  bus::Digests digests;
  uint64_t announced = 0;                // a digest of this node's own facts, when it last told them to all
  std::optional<Instant> forming_until;  // see failures_->timeout()
};

}  // namespace guccho::cluster
