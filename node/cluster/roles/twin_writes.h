// Reports the writes that a second process took in this primary's name.
#pragma once

#include "node/cluster/messages/health_note.h"
#include "node/cluster/messages/messenger.h"
#include "node/cluster/persisted.h"
#include "node/cluster/roles/lost_writes.h"
#include "node/cluster/state/node.h"
#include "node/cluster/state/step_context.h"

namespace guccho::cluster {

struct TwinWritesUses {
  StepContext& step_;
  Node* const self_;
  const OwnRecords& own_;
  Messenger& messenger_;
  LostWrites& lost_writes_;
};

class TwinWrites : private TwinWritesUses {
 public:
  explicit TwinWrites(const TwinWritesUses& uses) : TwinWritesUses(uses) {}

  // After each heartbeat with a timeline history.
  void compare_with_former_process(Node& sender);
  void on_twin_wrote(const HealthNote& note);
};

}  // namespace guccho::cluster
