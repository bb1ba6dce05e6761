// Checks, texts and effects are those of redis-server 7.0.
#include "node/cluster/dispatch/node_requests.h"

#include <fmt/core.h>

#include "node/cluster/acceptor/acceptor.h"
#include "node/cluster/copy/local_copy.h"
#include "node/cluster/decisions/epochs.h"
#include "node/cluster/election/election.h"
#include "node/cluster/failover/manual_failover.h"
#include "node/cluster/files/state_files.h"
#include "node/cluster/gossip/gossip.h"
#include "node/cluster/in_sync/in_sync_replicas.h"
#include "node/cluster/membership/membership.h"
#include "node/cluster/persisted.h"
#include "node/cluster/recovery/recovery.h"
#include "node/cluster/roles/role_changes.h"
#include "node/cluster/state/move_state.h"
#include "node/cluster/state/slot_owners.h"
#include "node/cluster/voters/voters.h"

namespace guccho::cluster {
namespace {

using Kind = Refusal::Kind;

}  // namespace

Answer NodeRequests::handle(const request::Replicate& r) {
  const Node* n = nodes_->find_member(r.primary);
  if (n == nullptr) return refuse_unknown(r.primary);
  if (n == self_) return refuse(Kind::kNamesSelf, "ERR Can't replicate myself");
  if (n->is_replica()) return refuse(Kind::kPeerIsReplica, "ERR I can only replicate a master, not a replica.");
  if (self_->is_primary() && (self_->owns_slots() || !copy_->non_empty().empty() || moves_.arrival.offered)) {
    return refuse(Kind::kNotEmpty, "ERR To set a master the node must be empty and without assigned slots.");
  }
  if (self_->primary != n) copy_->release_redundant_copy();
  roles_.follow(*n, "CLUSTER REPLICATE");
  files_->must_save();
  return "OK";
}

Answer NodeRequests::handle(const request::Detach&) {
  if (self_->is_primary()) return "OK";
  nodes_->make_primary(*self_);
  election_->cancel();
  manual_failover_->end();
  moves_.of_primary = {};
  nodes_->set_shard_id(*self_, step_->rng.node_id());
  copy_->on_detach();
  files_->save_state_file();
  files_->must_save();
  step_->emit(FlushData{});
  step_->emit(PromoteSelf{.reason = "CLUSTER REPLICATE NO ONE"});
  gossip_->broadcast_pong();
  return "OK";
}

Answer NodeRequests::handle(const request::Reset& r) {
  if (self_->is_primary() && !copy_->non_empty().empty()) {
    return refuse(Kind::kNotEmpty, "ERR CLUSTER RESET can't be called with master nodes containing keys");
  }
  const bool was_replica = self_->is_replica();
  nodes_->make_primary(*self_);
  election_->cancel();
  manual_failover_->end();
  for (uint16_t s = 0; s < kSlotCount; ++s) slots_.unassign(Slot(s));
  moves_.migrating.clear();
  moves_.importing.clear();
  moves_.leaving = moves_.receiving = {};
  moves_.arrival = {};
  epochs_.cancel_round();
  membership_->leave_cluster();
  if (was_replica) {
    step_->emit(FlushData{});
    step_->emit(PromoteSelf{.reason = "CLUSTER RESET"});
  }
  recovery_->reset();
  own_ = OwnRecords();
  nodes_->set_shard_id(*self_, step_->rng.node_id());
  voters_->reset(r.hard);
  acceptor_->reset(r.hard);

  if (r.hard) {
    nodes_->set_config_epoch(*self_, ConfigEpoch());
    membership_->take_new_id();
    step_->notice(fmt::format("Node hard reset, now I'm {}", self_->id.view()));
  }
  copy_->reset();
  files_->save_state_file();
  files_->must_save();
  return "OK";
}

Answer NodeRequests::handle(const request::SetConfigEpoch& r) {
  if (nodes_->size() > 1) {
    return refuse(Kind::kEpochFixed,
                  "ERR The user can assign a config epoch only when the node does not know any other node.");
  }
  if (self_->config_epoch.value != 0) return refuse(Kind::kEpochFixed, "ERR Node config epoch is already non-zero");
  nodes_->set_config_epoch(*self_, r.epoch);
  acceptor_->observe_epoch(CurrentEpoch(r.epoch.value));
  files_->must_save();
  return "OK";
}

Answer NodeRequests::handle(const request::BumpEpoch&) {
  const auto kept = in_sync_->check_order("An epoch without a vote", "Set 'acknowledge primary' first");
  if (!kept) return std::unexpected(kept.error());
  if (acceptor_->claim_about(self_->id) != nullptr || moves_.arrival.offered) {
    return refuse(Kind::kUndecided, "TRYAGAIN A move of slots is being decided");
  }
  const bool bumped = roles_.bump_epoch_without_consensus();
  return fmt::format("{} {}", bumped ? "BUMPED" : "STILL", self_->config_epoch.value);
}

Answer NodeRequests::handle(const request::SaveConfig&) {
  files_->must_save();
  return "OK";
}

}  // namespace guccho::cluster
