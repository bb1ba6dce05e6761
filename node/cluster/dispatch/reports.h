// Takes in the start of the process, and what the runtime reports.
#pragma once

#include "node/cluster/context.h"

namespace guccho::cluster {

class Reports : Context {
 public:
  using Context::Context;

  void on_event(const ConfigChanged& e, Config& config);
  void first_step();
};

}  // namespace guccho::cluster
