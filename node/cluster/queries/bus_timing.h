// Which peers this node watches, and how long it waits for them.
#pragma once

#include "node/cluster/context.h"

namespace guccho::cluster {

class BusTiming : Context {
 public:
  using Context::Context;

  bool has_just_resumed() const;
  bool is_very_large() const;
  // The time that a peer has for its answer. It is the node timeout, except while a large cluster forms or is
  // overloaded.
  Millis peer_timeout() const;
  // How long a judge tries to connect to a client port.
  Millis probe_timeout() const;
  Micros repeat_period(Millis shortest) const;  // of a request that has no answer yet
  // The silence after which the node is suspected. It is at most peer_timeout().
  Millis silence_timeout(const Node& n) const;
  // Whether the node gets regular heartbeats.
  bool is_watched(const Node& n) const;
  // A watched node that has answered before gets its next PING after this instant.
  Instant ping_due_after(const Node& n, Instant answered) const;

  bool is_near(const Node& n) const;
};

}  // namespace guccho::cluster
