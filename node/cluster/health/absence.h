// Notices that this process has stood still, and confirms that it was not replaced meanwhile.
#pragma once

#include <optional>

#include "node/cluster/context.h"
#include "node/cluster/state/stall_meter.h"

namespace guccho::cluster {

class Presence : Context {
 public:
  using Context::Context;

  void on_event(const WasAbsent& e);
  void check_presence();
  void note_tick();

 private:
  void confirm();

  StallMeter stalls_;
  CurrentEpoch settled_epoch_;  // at the last tick that came in time: what we knew before we stood still
  std::optional<Instant> last_tick_;
};

}  // namespace guccho::cluster
