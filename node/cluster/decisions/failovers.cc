// CLUSTER FAILOVER, and the orders that a Valkey primary gives on the replication link.
#include "node/cluster/decisions/failovers.h"

#include "node/cluster/failover/manual_failover.h"
#include "node/cluster/state/move_state.h"

namespace guccho::cluster {

void Failovers::on_event(const PrimaryOrder& e) {
  using enum PrimaryOrder::Kind;
  const Node* primary = self_->primary;
  if (primary == nullptr || primary->is_guccho()) return;
  ShardMoves& moves = moves_.of_primary;
  switch (e.kind) {
    case kImporting:
      moves.importing[e.slot.value] = e.node;
      break;
    case kMigrating:
      moves.migrating[e.slot.value] = e.node;
      break;
    case kAssigned:
    case kStable:
      // The primary may die before it claims what it was assigned: the slot counts as arriving until then.
      if (e.node != primary->id) moves.importing.erase(e.slot.value);
      moves.migrating.erase(e.slot.value);
      break;
    case kImportBegun:
      moves.imports[e.import] = e.slots;
      break;
    case kImportEnded:
      moves.imports.erase(e.import);
      break;
    case kSyncedAnew:
      moves = {};
      break;
    case kTakeOver:
      if (e.node == primary->id) manual_failover_->on_primary_shutdown();
      break;
  }
}

}  // namespace guccho::cluster
