// Takes the gossip entries and the extensions of a heartbeat in.
#pragma once

#include "node/cluster/context.h"

namespace guccho::cluster {

class GossipIntake : Context {
 public:
  using Context::Context;

  void on_gossip(const Node* sender, const bus::PingBody& body);
  void on_extensions(const Node& sender, const bus::Extensions& x);

 private:
};

}  // namespace guccho::cluster
