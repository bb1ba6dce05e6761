// Asks the voters to store this primary's roster, and answers such requests.
#pragma once

#include <vector>

#include "node/cluster/config.h"
#include "node/cluster/messages/messenger.h"
#include "node/cluster/queries/bus_timing.h"
#include "node/cluster/queries/roster_checks.h"
#include "node/cluster/quorum/acceptor.h"
#include "node/cluster/quorum/round.h"
#include "node/cluster/quorum/voters.h"
#include "node/cluster/state/membership.h"
#include "node/cluster/state/node.h"
#include "node/cluster/state/save_requests.h"
#include "node/cluster/state/step_context.h"

namespace guccho::cluster {

struct RostersUses {
  const Config& config_;
  StepContext& step_;
  SaveRequests& saves_;
  const Membership& nodes_;
  Node* const self_;
  Acceptor& acceptor_;
  const RoundContext& rounds_;
  const Voters& voters_;
  const BusTiming& timing_;
  const RosterChecks& roster_checks_;
  Messenger& messenger_;
};

class Rosters : private RostersUses {
 public:
  explicit Rosters(const RostersUses& uses) : RostersUses(uses) {}

  void ask_for_missed_rosters();
  void propose_roster(bool binds, std::vector<bus::Roster::Entry> members);
  void on_roster_request(Node& sender);
  // Before a heartbeat's generation is taken in.
  void compare_rosters(Node& sender, const bus::GenerationInfo& told);
  void on_roster_stored(const Node& sender, const bus::Message& m);
  // Asks the nodes that lack this primary's roster, and counts the answers.
  void pursue_roster();
  // Whether a majority has stored this node's newest roster.
  bool is_confirmed() const;
  void restart_round();
  void close_votes(const NodeId& candidate, CurrentEpoch epoch);

 private:
  bool may_confirm(const Node& primary, const bus::Roster& roster);
  Round& round_for(const bus::Roster& roster);

  bus::Roster asked_for_;
  Round answers_{rounds_};
  bool confirmed_ = false;
};

}  // namespace guccho::cluster
