// Ends the election of a failed candidate, as a primary and as a voter.
#pragma once

#include <optional>
#include <set>

#include "node/cluster/config.h"
#include "node/cluster/messages/heartbeat.h"
#include "node/cluster/messages/messenger.h"
#include "node/cluster/queries/bus_timing.h"
#include "node/cluster/queries/move_checks.h"
#include "node/cluster/quorum/acceptor.h"
#include "node/cluster/quorum/round.h"
#include "node/cluster/quorum/voters.h"
#include "node/cluster/roles/manual_failover.h"
#include "node/cluster/state/candidacy.h"
#include "node/cluster/state/local_data.h"
#include "node/cluster/state/membership.h"
#include "node/cluster/state/node.h"
#include "node/cluster/state/save_requests.h"
#include "node/cluster/state/service_state.h"
#include "node/cluster/state/slot_owners.h"
#include "node/cluster/state/step_context.h"
#include "node/cluster/state/voter_register.h"

namespace guccho::cluster {

struct ReelectionUses {
  const Config& config_;
  StepContext& step_;
  SaveRequests& saves_;
  const Membership& nodes_;
  Node* const self_;
  const SlotOwners& slots_;
  const VoterRegister& electorate_;
  const LocalData& data_;
  Candidacy& election_;
  MemberState& members_;
  Acceptor& acceptor_;
  const RoundContext& rounds_;
  const Voters& voters_;
  const BusTiming& timing_;
  const MoveChecks& move_checks_;
  Messenger& messenger_;
  Heartbeats& heartbeats_;
  ManualFailovers& manual_failovers_;
};

class Reelection : private ReelectionUses {
 public:
  explicit Reelection(const ReelectionUses& uses) : ReelectionUses(uses) {}

  void tell_of_failed_candidates();
  void learn_of_failed_candidates(const bus::Ledger& ledger);
  // After each event.
  void run();
  void on_reelection_request(Node& sender, const bus::Claim& claim);
  void on_reelection_answer(const Node& sender, const bus::Message& m);
  void close_votes(const NodeId& candidate, CurrentEpoch epoch);

 private:
  bool is_for_failed_rival(const bus::OpenVote& vote, const Node& primary);
  bool has_live_rival(const Node& primary);
  bool needs_reelection();
  bool rules_out_claim() const;
  void begin_round();
  void end_round();
  void try_later(Millis least_pause);
  void win();
  bus::ClaimBody::Step judge_reelection(const Node& primary, const bus::Claim& claim);

  std::optional<bus::OpenVote> rival_during_move_;  // a voter's open vote for a failed candidate
  std::optional<Round> round_;
  std::set<NodeId> claim_holders_;  // voters that held a claim about this primary when they voted
  Instant began_{};
  Instant not_before_{};
};

}  // namespace guccho::cluster
