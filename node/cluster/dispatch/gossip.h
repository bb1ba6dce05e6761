// Takes the gossip entries and the extensions of a heartbeat in.
#pragma once

#include "node/cluster/context.h"

namespace guccho::cluster {

class GossipIntake : Context {
 public:
  using Context::Context;

  void on_gossip(Node* sender, const bus::PingBody& body);
  void on_extensions(Node& sender, const bus::Extensions& x);

 private:
  void learn_pong_time(Node& node, const bus::Gossip& g);
  void learn_address(Node& node, const bus::Gossip& g);
  void on_known(Node& sender, Node& node, const bus::Gossip& g);
  void on_unknown(const bus::Gossip& g);
};

}  // namespace guccho::cluster
