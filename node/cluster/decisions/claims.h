// Asks the voters whether slots change their owner, and answers such requests.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "node/cluster/messages/heartbeat.h"
#include "node/cluster/messages/messenger.h"
#include "node/cluster/queries/bus_timing.h"
#include "node/cluster/queries/move_checks.h"
#include "node/cluster/quorum/acceptor.h"
#include "node/cluster/quorum/round.h"
#include "node/cluster/quorum/voters.h"
#include "node/cluster/refusal.h"
#include "node/cluster/roles/ownership.h"
#include "node/cluster/roles/shard_moves.h"
#include "node/cluster/state/bus_state.h"
#include "node/cluster/state/candidacy.h"
#include "node/cluster/state/local_data.h"
#include "node/cluster/state/membership.h"
#include "node/cluster/state/move_state.h"
#include "node/cluster/state/node.h"
#include "node/cluster/state/save_requests.h"
#include "node/cluster/state/service_state.h"
#include "node/cluster/state/slot_owners.h"
#include "node/cluster/state/step_context.h"

namespace guccho::cluster {

struct ClaimsUses {
  StepContext& step_;
  SaveRequests& saves_;
  const Membership& nodes_;
  Node* const self_;
  const SlotOwners& slots_;
  const BusState& bus_;
  const LocalData& data_;
  MoveState& moves_;
  Candidacy& election_;
  const ManualFailover& manual_;
  const ServiceState& service_;
  Acceptor& acceptor_;
  const RoundContext& rounds_;
  const Voters& voters_;
  const BusTiming& timing_;
  const MoveChecks& move_checks_;
  Messenger& messenger_;
  Heartbeats& heartbeats_;
  MoveNews& move_news_;
  Ownership& ownership_;
};

class Claims : private ClaimsUses {
 public:
  explicit Claims(const ClaimsUses& uses) : ClaimsUses(uses) {}

  // Returns nullopt if the answer comes later.
  std::optional<Answer> begin_hand_over(RequestId request, const bus::Claim& claim);
  // After each event.
  void review();
  void on_claim_request(Node& sender, const bus::Claim& claim);
  void on_claim_answer(const Node& sender, const bus::Message& m);
  void close_votes(const NodeId& candidate, CurrentEpoch epoch);

 private:
  Round& round_of(const bus::Claim& claim);
  void drop_claim(bus::Claim claim);
  void announce(const Round& round);
  Millis patience_with_source(const bus::Claim& claim);
  void ask_voters(Round& round);
  bool has_ended(const bus::Claim& claim) const;
  void pursue(const bus::Claim& claim);
  void give_way(const bus::Claim& claim);
  bus::ClaimBody::Step judge_claim(const bus::Claim& claim);
  std::string why_not_hand_over(const bus::Claim& claim);

  std::vector<Round> open_rounds_;      // one for each claim that this node holds
  std::optional<RequestId> hand_over_;  // waits for the outcome of this node's own claim
};

}  // namespace guccho::cluster
