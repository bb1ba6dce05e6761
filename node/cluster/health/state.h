// Decides whether this node serves.
#pragma once

#include "node/cluster/config.h"
#include "node/cluster/queries/bus_timing.h"
#include "node/cluster/quorum/voters.h"
#include "node/cluster/state/local_data.h"
#include "node/cluster/state/membership.h"
#include "node/cluster/state/node.h"
#include "node/cluster/state/service_state.h"
#include "node/cluster/state/slot_owners.h"
#include "node/cluster/state/step_context.h"

namespace guccho::cluster {

struct AvailabilityUses {
  const Config& config_;
  StepContext& step_;
  const Membership& nodes_;
  Node* const self_;
  const SlotOwners& slots_;
  const LocalData& data_;
  ServiceState& service_;
  const Voters& voters_;
  const BusTiming& timing_;
};

class Availability : private AvailabilityUses {
 public:
  explicit Availability(const AvailabilityUses& uses) : AvailabilityUses(uses) {}

  void update();

 private:
  DownReason judge();
  bool must_wait();
};

}  // namespace guccho::cluster
