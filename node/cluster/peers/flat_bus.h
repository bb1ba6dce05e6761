// Spreads and fetches news in a cluster whose nodes do not all watch each other.
#pragma once

#include "node/cluster/config.h"
#include "node/cluster/messages/digests.h"
#include "node/cluster/messages/heartbeat.h"
#include "node/cluster/persisted.h"
#include "node/cluster/queries/bus_timing.h"
#include "node/cluster/quorum/acceptor.h"
#include "node/cluster/quorum/voters.h"
#include "node/cluster/state/bus_state.h"
#include "node/cluster/state/local_data.h"
#include "node/cluster/state/membership.h"
#include "node/cluster/state/move_state.h"
#include "node/cluster/state/node.h"
#include "node/cluster/state/slot_owners.h"
#include "node/cluster/state/step_context.h"
#include "node/cluster/state/voter_register.h"

namespace guccho::cluster {

struct FlatBusUses {
  const Config& config_;
  StepContext& step_;
  Membership& nodes_;
  Node* const self_;
  const SlotOwners& slots_;
  const OwnRecords& own_;
  const VoterRegister& electorate_;
  const ListState& lists_;
  BusState& bus_;
  const LocalData& data_;
  const MoveState& moves_;
  const Acceptor& acceptor_;
  const Voters& voters_;
  const BusTiming& timing_;
  const ClusterDigests& digests_;
  Heartbeats& heartbeats_;
};

class FlatBus : private FlatBusUses {
 public:
  explicit FlatBus(const FlatBusUses& uses) : FlatBusUses(uses) {}

  void tick();
  // After the heartbeat's other parts were taken in.
  void on_flat_heartbeat(Node& sender, const bus::Message& m);

 private:
  bool has_unusual_work();
  void sweep();
  void compare_state(Node& voter);
  bool has_formed();
  void review_forming();

  Instant next_sweep_{};
};

}  // namespace guccho::cluster
