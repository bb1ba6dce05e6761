// Serving a blocked client causes messages too, so that comes first.
#include "node/runtime/worker/execution/unit_end.h"

#include <utility>

namespace guccho::runtime {

void UnitEnd::finish_everywhere() {
  if (worker_.only_answers()) return;  // the script is not over
  uses_.blocking.serve_ready();
  if (uses_.pubsub.has_own_messages()) uses_.pubsub.deliver_own_messages();
  if (worker_.tracking().pending) uses_.tracker.deliver_own_invalidations();
  if (!std::exchange(has_seized_section_, false)) return;
  worker_.publish_units();
  worker_.node().exclusive.release();
}

}  // namespace guccho::runtime
