// Asks the voters to store this primary's roster, and answers such requests.
#pragma once

#include <vector>

#include "node/cluster/acceptor/round.h"
#include "node/cluster/context.h"

namespace guccho::cluster {

class Rosters : Context {
 public:
  using Context::Context;

  void ask_for_missed_rosters();
  void propose_roster(bool binds, std::vector<bus::Roster::Entry> members);
  void on_roster_request(const Node& sender);
  // Before a heartbeat's generation is taken in.
  void compare_rosters(const Node& sender, const bus::GenerationInfo& told);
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
  Round answers_{*this};
  bool confirmed_ = false;
};

}  // namespace guccho::cluster
