// Makes this node a primary or a replica, once that is decided.
#pragma once

#include <string>

#include "node/cluster/messages/heartbeat.h"
#include "node/cluster/persisted.h"
#include "node/cluster/queries/copy.h"
#include "node/cluster/queries/roster_checks.h"
#include "node/cluster/quorum/acceptor.h"
#include "node/cluster/roles/generations.h"
#include "node/cluster/roles/lost_writes.h"
#include "node/cluster/roles/manual_failover.h"
#include "node/cluster/roles/outdated_copy.h"
#include "node/cluster/roles/roots.h"
#include "node/cluster/roles/shard_moves.h"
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

struct RoleChangesUses {
  StepContext& step_;
  SaveRequests& saves_;
  Membership& nodes_;
  Node* const self_;
  SlotOwners& slots_;
  OwnRecords& own_;
  LocalData& data_;
  MoveState& moves_;
  Candidacy& election_;
  const ManualFailover& manual_;
  MemberState& members_;
  ServiceState& service_;
  Acceptor& acceptor_;
  const RosterChecks& roster_checks_;
  const Copies& copies_;
  Heartbeats& heartbeats_;
  LostWrites& lost_writes_;
  Roots& roots_;
  OutdatedCopy& outdated_copy_;
  MoveNews& move_news_;
  ManualFailovers& manual_failovers_;
  Generations& generations_;
};

class RoleChanges : private RoleChangesUses {
 public:
  explicit RoleChanges(const RoleChangesUses& uses) : RoleChangesUses(uses) {}

  void on_event(const DataDropped&);
  void take_over(const std::string& reason);
  // Raises our config epoch without asking. False when it was the greatest already.
  bool bump_epoch_without_consensus();
  void note_lost_slots();
  void follow(Node& primary, const std::string& reason);

 private:
  // Before this node follows `primary`.
  void forget_empty_copy(const Node& primary);
};

}  // namespace guccho::cluster
