// After each command, transaction or script: serves the clients that wait for its changes, and sends its messages.
#pragma once

#include "node/runtime/worker/core/worker_state.h"
#include "node/runtime/worker/execution/blocking.h"
#include "node/runtime/worker/notify/invalidate.h"
#include "node/runtime/worker/notify/publish.h"

namespace guccho::runtime {

class UnitEnd {
 public:
  struct Uses {
    PubSub& pubsub;
    Tracker& tracker;
    Blocking& blocking;
  };
  UnitEnd(WorkerState& worker, const Uses& uses) : worker_(worker), uses_(uses) {}

  void finish() {
    if (worker_.held().is_unsettled() || uses_.pubsub.has_own_messages() || worker_.tracking().pending ||
        has_seized_section_) [[unlikely]] {
      finish_everywhere();
    }
  }
  // The same without the shortcut, which sees only the changes of commands.
  void finish_everywhere();
  // They are otherwise collected until the end of the turn.
  void send_broadcasts() {
    if (!worker_.only_answers()) uses_.tracker.send_broadcasts();
  }
  // A script has taken the exclusive section. The end of its unit releases it.
  void note_seized_section() { has_seized_section_ = true; }

 private:
  WorkerState& worker_;
  const Uses uses_;
  bool has_seized_section_ = false;
};

}  // namespace guccho::runtime
