// Checks, texts and effects are those of redis-server 7.0.
#include "node/cluster/dispatch/node_requests.h"

#include <fmt/core.h>

#include "node/cluster/acceptor/acceptor.h"
#include "node/cluster/copy/local_copy.h"
#include "node/cluster/election/election.h"
#include "node/cluster/failover/manual_failover.h"
#include "node/cluster/files/state_files.h"
#include "node/cluster/gossip/gossip.h"
#include "node/cluster/leftovers/leftovers.h"
#include "node/cluster/membership/membership.h"
#include "node/cluster/moves/slot_moves.h"
#include "node/cluster/ownership/slot_ownership.h"
#include "node/cluster/recovery/recovery.h"
#include "node/cluster/roles/role_changes.h"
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
  if (self_->is_primary() && (self_->owns_slots() || !copy_->non_empty().empty() || moves_->has_offered_claim())) {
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
  moves_->on_detach();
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
  slots_->reset();
  moves_->reset();
  membership_->leave_cluster();
  if (was_replica) {
    step_->emit(FlushData{});
    step_->emit(PromoteSelf{.reason = "CLUSTER RESET"});
  }
  recovery_->reset();
  leftovers_->reset();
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

Answer NodeRequests::handle(const request::SaveConfig&) {
  files_->must_save();
  return "OK";
}

}  // namespace guccho::cluster
