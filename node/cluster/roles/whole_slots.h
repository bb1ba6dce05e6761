// The source's requests of a move, and the switch without a confirmation.
#pragma once

#include <optional>

#include "node/cluster/config.h"
#include "node/cluster/messages/heartbeat.h"
#include "node/cluster/persisted.h"
#include "node/cluster/queries/copy.h"
#include "node/cluster/queries/move_checks.h"
#include "node/cluster/quorum/acceptor.h"
#include "node/cluster/refusal.h"
#include "node/cluster/roles/leftovers.h"
#include "node/cluster/roles/role_changes.h"
#include "node/cluster/roles/shard_moves.h"
#include "node/cluster/state/membership.h"
#include "node/cluster/state/move_state.h"
#include "node/cluster/state/node.h"
#include "node/cluster/state/save_requests.h"
#include "node/cluster/state/service_state.h"
#include "node/cluster/state/slot_owners.h"
#include "node/cluster/state/step_context.h"

namespace guccho::cluster {

struct WholeSlotMovesUses {
  const Config& config_;
  StepContext& step_;
  SaveRequests& saves_;
  const Membership& nodes_;
  Node* const self_;
  SlotOwners& slots_;
  const OwnRecords& own_;
  MoveState& moves_;
  const MemberState& members_;
  Acceptor& acceptor_;
  const MoveChecks& move_checks_;
  const Copies& copies_;
  Heartbeats& heartbeats_;
  Leftovers& leftovers_;
  MoveNews& move_news_;
  RoleChanges& roles_;
};

class WholeSlotMoves : private WholeSlotMovesUses {
 public:
  explicit WholeSlotMoves(const WholeSlotMovesUses& uses) : WholeSlotMovesUses(uses) {}

  Answer handle(const request::LeaveSlots& r);
  // The source of these slots, if they may be copied here.
  OrRefusal<Node*> check_import(const SlotSet& slots, const NodeId& from);
  Answer handle(const request::ReceiveSlots& r);
  Answer handle(const request::ClaimReceived& r);
  Answer handle(const request::GiveSlots& r);
  Answer handle(const request::KeepSlots& r);

 private:
  OrRefusal<Node*> other_primary(const NodeId& id);
  std::optional<Slot> first_not_of(const SlotSet& slots, const Node* node) const;
  Answer shown();
  void take_newest_epoch(uint64_t lead);
};

}  // namespace guccho::cluster
