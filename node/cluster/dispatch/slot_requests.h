// The CLUSTER subcommands that assign slots, or move them key by key.
#pragma once

#include "node/cluster/config.h"
#include "node/cluster/dispatch/node_requests.h"
#include "node/cluster/messages/heartbeat.h"
#include "node/cluster/persisted.h"
#include "node/cluster/queries/roster_checks.h"
#include "node/cluster/quorum/acceptor.h"
#include "node/cluster/refusal.h"
#include "node/cluster/roles/leftovers.h"
#include "node/cluster/roles/role_changes.h"
#include "node/cluster/roles/shard_moves.h"
#include "node/cluster/state/local_data.h"
#include "node/cluster/state/move_state.h"
#include "node/cluster/state/node.h"
#include "node/cluster/state/save_requests.h"
#include "node/cluster/state/slot_owners.h"
#include "node/cluster/state/step_context.h"

namespace guccho::cluster {

struct SlotRequestsUses {
  const Config& config_;
  StepContext& step_;
  SaveRequests& saves_;
  Node* const self_;
  SlotOwners& slots_;
  const OwnRecords& own_;
  const LocalData& data_;
  MoveState& moves_;
  const Acceptor& acceptor_;
  const RosterChecks& roster_checks_;
  Heartbeats& heartbeats_;
  Leftovers& leftovers_;
  MoveNews& move_news_;
  RoleChanges& roles_;
  NodeRequests& node_requests_;
};

class SlotRequests : private SlotRequestsUses {
 public:
  explicit SlotRequests(const SlotRequestsUses& uses) : SlotRequestsUses(uses) {}

  Answer handle(const request::AddSlots& r);
  Answer handle(const request::DelSlots& r);
  Answer handle(const request::FlushSlots&);
  Answer handle(const request::SetSlotMigrating& r);
  Answer handle(const request::SetSlotImporting& r);
  Answer handle(const request::SetSlotStable& r);
  Answer handle(const request::SetSlotNode& r);

 private:
  OrRefusal<void> setslot_may(Slot slot) const;
  OrRefusal<Node*> setslot_target(Slot slot, const NodeId& id, const char* unknown);
  Answer opened();
  OrRefusal<void> may_move_by_key() const;
  void finish_import(Slot slot);
};

}  // namespace guccho::cluster
