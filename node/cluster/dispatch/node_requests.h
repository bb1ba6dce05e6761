// The CLUSTER subcommands about nodes, roles and epochs.
#pragma once

#include "node/cluster/decisions/epochs.h"
#include "node/cluster/decisions/failovers.h"
#include "node/cluster/decisions/list_adoption.h"
#include "node/cluster/messages/heartbeat.h"
#include "node/cluster/peers/failure.h"
#include "node/cluster/peers/handshake.h"
#include "node/cluster/peers/links.h"
#include "node/cluster/persisted.h"
#include "node/cluster/queries/roster_checks.h"
#include "node/cluster/quorum/acceptor.h"
#include "node/cluster/refusal.h"
#include "node/cluster/roles/manual_failover.h"
#include "node/cluster/roles/recovery.h"
#include "node/cluster/roles/role_changes.h"
#include "node/cluster/roles/roots.h"
#include "node/cluster/state/candidacy.h"
#include "node/cluster/state/local_data.h"
#include "node/cluster/state/membership.h"
#include "node/cluster/state/move_state.h"
#include "node/cluster/state/node.h"
#include "node/cluster/state/save_requests.h"
#include "node/cluster/state/slot_owners.h"
#include "node/cluster/state/step_context.h"
#include "node/cluster/state/voter_register.h"

namespace guccho::cluster {

struct NodeRequestsUses {
  StepContext& step_;
  SaveRequests& saves_;
  Membership& nodes_;
  Node* const self_;
  SlotOwners& slots_;
  OwnRecords& own_;
  VoterRegister& electorate_;
  ListState& lists_;
  LocalData& data_;
  MoveState& moves_;
  Candidacy& election_;
  Acceptor& acceptor_;
  const RosterChecks& roster_checks_;
  Heartbeats& heartbeats_;
  Suspicions& suspicions_;
  Links& links_;
  Handshakes& handshakes_;
  Roots& roots_;
  ManualFailovers& manual_failovers_;
  RoleChanges& roles_;
  Recovery& recovery_;
  ListAdoption& list_adoption_;
  EpochGrants& epochs_;
  Failovers& failovers_;
};

class NodeRequests : private NodeRequestsUses {
 public:
  explicit NodeRequests(const NodeRequestsUses& uses) : NodeRequestsUses(uses) {}

  Answer handle(const request::Meet& r);
  Answer handle(const request::Forget& r);
  Node* find_named(const NodeId& id);
  Answer handle(const request::Replicate& r);
  Answer handle(const request::Detach&);
  Answer handle(const request::Failover& r);
  Answer handle(const request::Reset& r);
  Answer handle(const request::SetConfigEpoch& r);
  Answer handle(const request::BumpEpoch&);
  Answer handle(const request::SaveConfig&);
  Answer handle(const request::CountFailureReports& r);
  Answer handle(const request::AcceptLoss&);
};

}  // namespace guccho::cluster
