// CLUSTER FAILOVER, and the orders that a Valkey primary gives on the replication link.
#include "node/cluster/decisions/failovers.h"

#include "node/cluster/copy/local_copy.h"
#include "node/cluster/files/state_files.h"
#include "node/cluster/in_sync/in_sync_replicas.h"
#include "node/cluster/links/links.h"
#include "node/cluster/roles/manual_failover.h"
#include "node/cluster/roles/role_changes.h"
#include "node/cluster/state/candidacy.h"
#include "node/cluster/state/move_state.h"
#include "node/cluster/state/service_state.h"
#include "node/cluster/voters/voters.h"

namespace guccho::cluster {

Answer Failovers::request_failover(const request::Failover& order) {
  using Mode = request::Failover::Mode;
  const Mode mode = order.mode;
  const Node* primary = self_->primary;
  if (self_->is_primary() && mode == Mode::kTakeover && voters_->found_list_again()) return "OK";
  if (self_->is_primary())
    return refuse(Refusal::Kind::kWrongRole, "ERR You should send CLUSTER FAILOVER to a replica");
  if (primary == nullptr)
    return refuse(Refusal::Kind::kPrimaryUnreachable, "ERR I'm a replica but my master is unknown to me");
  if (mode == Mode::kDefault && (primary->failed() || !links_->is_open(*primary))) {
    return refuse(Refusal::Kind::kPrimaryUnreachable,
                  "ERR Master is down or failed, please use CLUSTER FAILOVER FORCE");
  }
  if (!copy_->is_loaded()) return refuse(Refusal::Kind::kLoading, "LOADING Redis is loading the dataset in memory");
  if (mode != Mode::kDefault && !order.accepts_loss) {
    const auto kept = in_sync_->check_order("A forced failover", "Add ACCEPT-LOSS to force it all the same");
    if (!kept) return std::unexpected(kept.error());
  }
  election_.cancel();
  manual_failovers_.begin();
  manual_.accepts_loss = order.accepts_loss && in_sync_->is_left_out();
  switch (mode) {
    case Mode::kTakeover:
      step_->log(LogLevel::kWarning, "Manual failover (takeover): taking the slots without a vote.");
      roles_.bump_epoch_without_consensus();
      roles_.take_over("Manual failover (takeover): this node is the primary now.");
      break;
    case Mode::kForce:
      step_->log(LogLevel::kWarning, "Forced failover: not waiting for the primary.");
      manual_.may_start = true;
      break;
    case Mode::kDefault:
      step_->log(LogLevel::kWarning, "Manual failover: asking the primary to pause its writes.");
      links_->send(*primary, {.header = links_->make_header(bus::MessageType::kManualFailoverStart, primary),
                              .body = bus::EmptyBody{}});
      break;
  }
  return "OK";
}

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
      if (e.node != primary->id || config_.replica_no_failover || !files_->can_save()) break;
      step_->notice("The primary has shut down and chose this replica to take over.");
      (void)request_failover({.mode = request::Failover::Mode::kForce});
      break;
  }
}

}  // namespace guccho::cluster
