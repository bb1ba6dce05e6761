// Learns epochs, and ends the collision of two config epochs.
#pragma once

#include <optional>

#include "node/cluster/messages/heartbeat.h"
#include "node/cluster/messages/messenger.h"
#include "node/cluster/queries/bus_timing.h"
#include "node/cluster/queries/move_checks.h"
#include "node/cluster/queries/shards.h"
#include "node/cluster/quorum/acceptor.h"
#include "node/cluster/quorum/round.h"
#include "node/cluster/quorum/voters.h"
#include "node/cluster/state/bus_state.h"
#include "node/cluster/state/membership.h"
#include "node/cluster/state/node.h"
#include "node/cluster/state/save_requests.h"
#include "node/cluster/state/service_state.h"
#include "node/cluster/state/slot_owners.h"
#include "node/cluster/state/step_context.h"
#include "node/cluster/state/voter_register.h"

namespace guccho::cluster {

struct EpochGrantsUses {
  StepContext& step_;
  SaveRequests& saves_;
  const Membership& nodes_;
  Node* const self_;
  const SlotOwners& slots_;
  const VoterRegister& electorate_;
  const BusState& bus_;
  const ServiceState& service_;
  Acceptor& acceptor_;
  const RoundContext& rounds_;
  const Voters& voters_;
  const BusTiming& timing_;
  const Shards& shards_;
  const MoveChecks& move_checks_;
  Messenger& messenger_;
  Heartbeats& heartbeats_;
};

class EpochGrants : private EpochGrantsUses {
 public:
  explicit EpochGrants(const EpochGrantsUses& uses) : EpochGrantsUses(uses) {}

  void observe_epochs(Node& sender, const bus::Header& h);
  void resolve_collision(Node& sender, ConfigEpoch epoch);
  void on_epoch_request(Node& sender, const bus::Claim& claim);
  void on_epoch_granted(const Node& sender, const bus::Message& m);
  void cancel_round();

 private:
  bool needs_votes();
  void take_epoch(ConfigEpoch epoch);
  bool grant_epoch(const Node& primary, const bus::Claim& claim);
  void count_grants();
  void ask_for_epoch();

  std::optional<Round> round_;
};

}  // namespace guccho::cluster
