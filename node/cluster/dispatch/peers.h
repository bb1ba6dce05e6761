// All that a tick does for each peer.
#pragma once

#include "node/cluster/context.h"

namespace guccho::cluster {

class PeerTicks : Context {
 public:
  using Context::Context;

  void tick();

 private:
  Instant next_look(const Node& n);
};

}  // namespace guccho::cluster
