// Checks, texts and effects are those of redis-server 7.0.
#include "node/cluster/dispatch/node_requests.h"

#include <fmt/core.h>

#include "node/cluster/decisions/epochs.h"
#include "node/cluster/decisions/failovers.h"
#include "node/cluster/decisions/list_adoption.h"
#include "node/cluster/files/state_files.h"
#include "node/cluster/messages/heartbeat.h"
#include "node/cluster/peers/failure.h"
#include "node/cluster/peers/handshake.h"
#include "node/cluster/peers/links.h"
#include "node/cluster/persisted.h"
#include "node/cluster/queries/roster_checks.h"
#include "node/cluster/quorum/acceptor.h"
#include "node/cluster/roles/manual_failover.h"
#include "node/cluster/roles/recovery.h"
#include "node/cluster/roles/role_changes.h"
#include "node/cluster/roles/roots.h"
#include "node/cluster/state/candidacy.h"
#include "node/cluster/state/local_data.h"
#include "node/cluster/state/membership.h"
#include "node/cluster/state/move_state.h"
#include "node/cluster/state/slot_owners.h"
#include "node/cluster/state/voter_register.h"

namespace guccho::cluster {
namespace {

using Kind = Refusal::Kind;

Answer unknown_node(const NodeId& id) {
  return refuse(Kind::kUnknownNode, fmt::format("ERR Unknown node {}", id.view()));
}

}  // namespace

Answer NodeRequests::handle(const request::Meet& r) {
  if (r.bus_port == 0 && r.port > 55535) {
    return refuse(Kind::kInvalidAddress, fmt::format("ERR Invalid node address specified: {}:{}", r.ip, r.port));
  }
  const uint16_t bus_port = r.bus_port != 0 ? r.bus_port : static_cast<uint16_t>(r.port + 10000);
  if (const auto s = handshakes_.start_handshake(r.ip, r.port, bus_port, r.expected); !s)
    return std::unexpected(s.error());
  return "OK";
}

Answer NodeRequests::handle(const request::Forget& r) {
  Node* n = nodes_.find(r.node);
  // Gossip may be faster than the tool that tells all nodes in turn.
  if (n == nullptr && nodes_.is_banned(r.node)) return "OK";
  if (n == nullptr) return unknown_node(r.node);
  if (n == self_) return refuse(Kind::kNamesSelf, "ERR I tried hard but I can't forget myself...");
  if (self_->is_replica() && self_->primary == n) return refuse(Kind::kPeerInUse, "ERR Can't forget my master!");
  if (list_adoption_.is_vote_needed(*n)) {
    return refuse(
        Kind::kVoteNeeded,
        "ERR The voter list cannot be changed without this node's vote: forget those that are gone first, or try "
        "again when the others answer");
  }
  nodes_.ban(r.node, kForgetBan);
  heartbeats_.send_farewell(*n);
  links_.remove_node(*n);
  list_adoption_.report_lost_voters();
  files_->must_save();
  return "OK";
}

// A node as clients may name it: until a handshake has ended, nobody knows whose name it is.
Node* NodeRequests::find_named(const NodeId& id) {
  Node* n = nodes_.find(id);
  return n != nullptr && n->in_handshake() ? nullptr : n;
}

Answer NodeRequests::handle(const request::Replicate& r) {
  Node* n = find_named(r.primary);
  if (n == nullptr) return unknown_node(r.primary);
  if (n == self_) return refuse(Kind::kNamesSelf, "ERR Can't replicate myself");
  if (n->is_replica()) return refuse(Kind::kPeerIsReplica, "ERR I can only replicate a master, not a replica.");
  if (self_->is_primary() && (self_->owns_slots() || !data_.non_empty.empty() || moves_.arrival.offered)) {
    return refuse(Kind::kNotEmpty, "ERR To set a master the node must be empty and without assigned slots.");
  }
  if (self_->primary != n) roots_.release_redundant_copy();
  roles_.follow(*n, "CLUSTER REPLICATE");
  files_->must_save();
  return "OK";
}

Answer NodeRequests::handle(const request::Detach&) {
  if (self_->is_primary()) return "OK";
  nodes_.make_primary(*self_);
  election_.cancel();
  manual_failovers_.end();
  moves_.of_primary = {};
  self_->shard_id = own_.shard_id = step_->rng.node_id();
  own_.held = {.source = self_->id, .generation = own_.generation};
  own_.outdated.reset();
  data_.held_partial = false;
  files_->save_state_file();
  files_->must_save();
  step_->emit(FlushData{});
  step_->emit(PromoteSelf{.reason = "CLUSTER REPLICATE NO ONE"});
  heartbeats_.broadcast_pong();
  return "OK";
}

Answer NodeRequests::handle(const request::Failover& r) {
  return r.accepts_loss && data_.awaiting.active ? recovery_.accept_loss() : failovers_.request_failover(r);
}

Answer NodeRequests::handle(const request::Reset& r) {
  if (self_->is_primary() && !data_.non_empty.empty()) {
    return refuse(Kind::kNotEmpty, "ERR CLUSTER RESET can't be called with master nodes containing keys");
  }
  const bool was_replica = self_->is_replica();
  nodes_.make_primary(*self_);
  election_.cancel();
  manual_failovers_.end();
  for (uint16_t s = 0; s < kSlotCount; ++s) slots_.unassign(Slot(s));
  moves_.migrating.clear();
  moves_.importing.clear();
  moves_.leaving = moves_.receiving = {};
  moves_.arrival = {};
  epochs_.cancel_round();
  for (Node* n : std::vector<Node*>(nodes_.begin(), nodes_.end())) {
    if (n != self_) links_.remove_node(*n);
  }
  nodes_.lift_all_bans();
  if (was_replica) {
    step_->emit(FlushData{});
    step_->emit(PromoteSelf{.reason = "CLUSTER RESET"});
  }
  data_.awaiting = AwaitingTakeover();
  data_.restart = RestartCheck();
  lists_.proposal = ElectorateProposal();
  // The cluster and its voter list are left; the generation goes on counting, as long as the name is kept. Who meets
  // the cluster again under that name has forgotten what it did there as a voter.
  const bool forgets = !r.hard && (own_.forgot || electorate_.list().version != 0);
  own_ = OwnRecords{.generation = own_.generation, .shard_id = step_->rng.node_id(), .forgot = forgets};
  electorate_ = VoterRegister({.unsure = forgets});
  acceptor_.reset(r.hard);
  lists_.forgot_at = now();
  self_->shard_id = own_.shard_id;
  self_->clear(bus::kFlagMigrateTo);
  if (r.hard) {
    self_->config_epoch = ConfigEpoch();
    links_.rename_node(*self_, step_->rng.node_id());
    step_->notice(fmt::format("Node hard reset, now I'm {}", self_->id.view()));
  }
  own_.held = {.source = self_->id, .generation = own_.generation};
  data_.held_partial = false;
  files_->save_state_file();
  files_->must_save();
  return "OK";
}

Answer NodeRequests::handle(const request::SetConfigEpoch& r) {
  if (nodes_.size() > 1) {
    return refuse(Kind::kEpochFixed,
                  "ERR The user can assign a config epoch only when the node does not know any other node.");
  }
  if (self_->config_epoch.value != 0) return refuse(Kind::kEpochFixed, "ERR Node config epoch is already non-zero");
  self_->config_epoch = r.epoch;
  acceptor_.observe_epoch(CurrentEpoch(r.epoch.value));
  files_->must_save();
  return "OK";
}

Answer NodeRequests::handle(const request::BumpEpoch&) {
  const auto kept = roster_checks_.check_promise("An epoch without a vote", "Set 'acknowledge primary' first");
  if (!kept) return std::unexpected(kept.error());
  if (acceptor_.claim_about(self_->id) != nullptr || moves_.arrival.offered) {
    return refuse(Kind::kUndecided, "TRYAGAIN A move of slots is being decided");
  }
  const bool bumped = roles_.bump_epoch_without_consensus();
  return fmt::format("{} {}", bumped ? "BUMPED" : "STILL", self_->config_epoch.value);
}

Answer NodeRequests::handle(const request::SaveConfig&) {
  files_->must_save();
  return "OK";
}

Answer NodeRequests::handle(const request::CountFailureReports& r) {
  Node* n = nodes_.find(r.node);
  if (n == nullptr) return unknown_node(r.node);
  return std::to_string(suspicions_.count_failure_reports(*n));
}

Answer NodeRequests::handle(const request::AcceptLoss&) {
  return recovery_.accept_loss();
}

}  // namespace guccho::cluster
