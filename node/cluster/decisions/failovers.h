// Begins a failover on the order of an administrator, a Valkey primary or another rule.
#pragma once

#include "node/cluster/context.h"

namespace guccho::cluster {

class Failovers : Context {
 public:
  using Context::Context;

  void on_event(const PrimaryOrder& e);
};

}  // namespace guccho::cluster
