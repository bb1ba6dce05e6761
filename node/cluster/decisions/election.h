// The candidate's side of an election.
#pragma once

#include "node/cluster/config.h"
#include "node/cluster/decisions/election_timing.h"
#include "node/cluster/messages/messenger.h"
#include "node/cluster/persisted.h"
#include "node/cluster/queries/bus_timing.h"
#include "node/cluster/queries/copy.h"
#include "node/cluster/queries/copy_age.h"
#include "node/cluster/queries/roster_checks.h"
#include "node/cluster/queries/siblings.h"
#include "node/cluster/quorum/acceptor.h"
#include "node/cluster/quorum/round.h"
#include "node/cluster/quorum/voters.h"
#include "node/cluster/roles/ownership.h"
#include "node/cluster/roles/role_changes.h"
#include "node/cluster/state/bus_state.h"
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

struct ElectionUses {
  const Config& config_;
  StepContext& step_;
  SaveRequests& saves_;
  const Membership& nodes_;
  Node* const self_;
  const SlotOwners& slots_;
  const OwnRecords& own_;
  const VoterRegister& electorate_;
  const BusState& bus_;
  LocalData& data_;
  Candidacy& election_;
  const ManualFailover& manual_;
  const ServiceState& service_;
  Acceptor& acceptor_;
  const RoundContext& rounds_;
  const Voters& voters_;
  const BusTiming& timing_;
  const RosterChecks& roster_checks_;
  const Copies& copies_;
  const CopyAge& copy_age_;
  const Siblings& siblings_;
  Messenger& messenger_;
  RoleChanges& roles_;
  Ownership& ownership_;
  ElectionTiming& election_timing_;
};

class Election : private ElectionUses {
 public:
  explicit Election(const ElectionUses& uses) : ElectionUses(uses) {}

  void on_auth_ack(Node& sender, const bus::Message& m);
  bool stands_for_election();  // of a replica that knows its primary
  void run();
  void on_epoch_taken(const Node& voter, CurrentEpoch epoch);

 private:
  bool forced() const;
  bool sibling_holds_more() const;
  const char* reason_not_to_stand();
  void report(const char* reason);
  void send_request(Node& voter);
  void ask_again();
  void ask_for_votes();
  bool is_overtaken() const;
  void count_votes();

  Round votes_{rounds_};  // of the last request
};

}  // namespace guccho::cluster
