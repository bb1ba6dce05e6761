// Reports the writes that a second process took in this primary's name.
#pragma once

#include "node/cluster/context.h"
#include "node/cluster/links/health_note.h"

namespace guccho::cluster {

class TwinWrites : Context {
 public:
  using Context::Context;

  // After each heartbeat with a timeline history.
  void compare_with_former_process(const Node& sender);
  void on_twin_wrote(const HealthNote& note);
};

}  // namespace guccho::cluster
