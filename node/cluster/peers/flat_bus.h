// Spreads and fetches news in a cluster whose nodes do not all watch each other.
#pragma once

#include "node/cluster/context.h"

namespace guccho::cluster {

class FlatBus : Context {
 public:
  using Context::Context;

  void tick();
  // After the heartbeat's other parts were taken in.
  void on_flat_heartbeat(const Node& sender, const bus::Message& m);

 private:
  bool has_unusual_work();
  void sweep();
  void compare_state(const Node& voter);
  bool has_formed();
  void review_forming();

  Instant next_sweep_{};
};

}  // namespace guccho::cluster
