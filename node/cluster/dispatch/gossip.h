// Takes the gossip entries and the extensions of a heartbeat in.
#pragma once

#include "node/cluster/decisions/list_adoption.h"
#include "node/cluster/messages/heartbeat.h"
#include "node/cluster/peers/failure.h"
#include "node/cluster/peers/links.h"
#include "node/cluster/persisted.h"
#include "node/cluster/quorum/voters.h"
#include "node/cluster/roles/recovery.h"
#include "node/cluster/roles/roots.h"
#include "node/cluster/roles/roster.h"
#include "node/cluster/roles/twin_writes.h"
#include "node/cluster/state/local_data.h"
#include "node/cluster/state/membership.h"
#include "node/cluster/state/node.h"
#include "node/cluster/state/save_requests.h"
#include "node/cluster/state/step_context.h"

namespace guccho::cluster {

struct GossipIntakeUses {
  StepContext& step_;
  SaveRequests& saves_;
  Membership& nodes_;
  Node* const self_;
  OwnRecords& own_;
  LocalData& data_;
  const Voters& voters_;
  Heartbeats& heartbeats_;
  Suspicions& suspicions_;
  Links& links_;
  TwinWrites& twin_writes_;
  Roots& roots_;
  Rosters& rosters_;
  Recovery& recovery_;
  ListAdoption& list_adoption_;
};

class GossipIntake : private GossipIntakeUses {
 public:
  explicit GossipIntake(const GossipIntakeUses& uses) : GossipIntakeUses(uses) {}

  void on_gossip(Node* sender, const bus::PingBody& body);
  void on_extensions(Node& sender, const bus::Extensions& x);

 private:
  void learn_pong_time(Node& node, const bus::Gossip& g);
  void learn_address(Node& node, const bus::Gossip& g);
  void on_known(Node& sender, Node& node, const bus::Gossip& g);
  void on_unknown(const bus::Gossip& g);
};

}  // namespace guccho::cluster
