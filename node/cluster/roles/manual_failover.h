// The pause of a primary for a manual failover, and its replica's wait for the last write.
#pragma once

#include "node/cluster/context.h"

namespace guccho::cluster {

class ManualFailovers : Context {
 public:
  using Context::Context;

  void begin();
  void on_manual_start(const Node& sender);
  void on_paused_primary(ReplOffset offset);
  void tick();
  void end();

 private:
  bool has_all_of_primary(ReplOffset offset) const;
};

}  // namespace guccho::cluster
