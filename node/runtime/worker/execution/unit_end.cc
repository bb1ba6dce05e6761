// Inside the exclusive section, a unit may leave work at any worker.
#include "node/runtime/worker/execution/unit_end.h"

namespace guccho::runtime {

void UnitEnd::finish_here() {
  if (worker_.blocked().has_ready()) uses_.blocking.serve_ready();
  if (uses_.pubsub.has_own_messages()) uses_.pubsub.deliver_own_messages();
  if (worker_.tracking().pending) uses_.tracker.deliver_own_invalidations();
}

void UnitEnd::finish_everywhere() {
  if (worker_.serves_busy()) return;  // the script is not over
  finish_here();
  // To serve a client changes keys, for which clients of any worker may wait.
  for (bool again = node_.exclusive.inside(); again;) {
    again = false;
    for (uint16_t i = 0; i < node_.workers.size(); ++i) {
      UnitEnd& other = at_worker(i);
      if (!other.has_unfinished()) continue;
      uses_.section.act_for(other.worker_, [&] { other.finish_here(); });
      again = true;
    }
  }
  uses_.section.release_if_held_long();
}

}  // namespace guccho::runtime
