// Decides whether this node serves.
#pragma once

#include "node/cluster/context.h"

namespace guccho::cluster {

class Availability : Context {
 public:
  using Context::Context;

  void update();

 private:
  DownReason judge();
  bool must_wait();
};

}  // namespace guccho::cluster
