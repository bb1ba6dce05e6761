// Which peers this node watches, and how long it waits for them.
#pragma once

#include "node/cluster/context.h"

namespace guccho::cluster {

class BusTiming : Context {
 public:
  using Context::Context;

  bool is_very_large() const;
  // Whether the node gets regular heartbeats.
  bool is_watched(const Node& n) const;
  // A watched node that has answered before gets its next PING after this instant.
  Instant ping_due_after(const Node& n, Instant answered) const;

  bool is_near(const Node& n) const;
};

}  // namespace guccho::cluster
