// After each command, transaction or script: serves the clients that wait for its changes, and sends its messages.
#pragma once

#include "node/runtime/worker/core/worker_state.h"
#include "node/runtime/worker/execution/blocking.h"
#include "node/runtime/worker/execution/section.h"
#include "node/runtime/worker/notify/invalidate.h"
#include "node/runtime/worker/notify/publish.h"

namespace guccho::runtime {

class UnitEnd : public PerWorker<UnitEnd> {
 public:
  struct Uses {
    PubSub& pubsub;
    Tracker& tracker;
    SectionAccess& section;
    Blocking& blocking;
  };
  UnitEnd(WorkerState& worker, const Uses& uses) : worker_(worker), uses_(uses) {}

  void finish() {
    if (uses_.section.is_seized() || has_unfinished()) [[unlikely]]
      finish_everywhere();
  }
  // The same without the shortcut, which does not see the changes at other workers.
  void finish_everywhere();

 private:
  bool has_unfinished() const {
    return worker_.blocked().has_ready() || uses_.pubsub.has_own_messages() || worker_.tracking().pending;
  }
  void finish_here();

  WorkerState& worker_;
  NodeState& node_ = worker_.node();
  const Uses uses_;
};

}  // namespace guccho::runtime
