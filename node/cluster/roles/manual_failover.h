// The pause of a primary for a manual failover, and its replica's wait for the last write.
#pragma once

#include "node/cluster/config.h"
#include "node/cluster/messages/heartbeat.h"
#include "node/cluster/persisted.h"
#include "node/cluster/state/local_data.h"
#include "node/cluster/state/membership.h"
#include "node/cluster/state/node.h"
#include "node/cluster/state/service_state.h"
#include "node/cluster/state/step_context.h"

namespace guccho::cluster {

struct ManualFailoversUses {
  const Config& config_;
  StepContext& step_;
  const Membership& nodes_;
  Node* const self_;
  const OwnRecords& own_;
  const LocalData& data_;
  ManualFailover& manual_;
  Heartbeats& heartbeats_;
};

class ManualFailovers : private ManualFailoversUses {
 public:
  explicit ManualFailovers(const ManualFailoversUses& uses) : ManualFailoversUses(uses) {}

  void begin();
  void on_manual_start(Node& sender);
  void on_paused_primary(ReplOffset offset);
  void tick();
  void end();

 private:
  bool has_all_of_primary(ReplOffset offset) const;
};

}  // namespace guccho::cluster
