// Removes nodes from the cluster. The checks and texts of CLUSTER FORGET are those of redis-server 7.0.
#include <fmt/core.h>

#include "node/cluster/failures/failure_detector.h"
#include "node/cluster/files/state_files.h"
#include "node/cluster/gossip/gossip.h"
#include "node/cluster/links/links.h"
#include "node/cluster/membership/membership.h"
#include "node/cluster/moves/slot_moves.h"
#include "node/cluster/ownership/slot_ownership.h"
#include "node/cluster/voters/voters.h"

namespace guccho::cluster {

bool Membership::is_banned(const NodeId& id) const {
  const auto ban = bans_.find(id);
  return ban != bans_.end() && ban->second > now();
}

bool Membership::is_forgotten() const {
  return std::ranges::any_of(*nodes_, [&](const Node* n) { return peers_[*n].forgot_us_until > now(); });
}

// Removes the node. Its slots become unassigned, and its replicas are left without a primary.
void Membership::remove(const Node& node) {
  links_->close(node);
  slots_->unassign_all(node);
  moves_->forget(node.id);
  failures_->forget(node);
  nodes_->remove(node);
}

void Membership::forget(const Node& node, Micros ban) {
  std::erase_if(bans_, [&](const auto& entry) { return entry.second <= now(); });
  bans_[node.id] = now() + ban;
  gossip_->send_farewell(node);
  remove(node);
  voters_->report_lost_voters();
}

Answer Membership::handle(const request::Forget& r) {
  using enum Refusal::Kind;
  const Node* node = nodes_->find(r.node);
  // Succeed if the node is already forgotten. A tool sends FORGET to each member in turn, and gossip from the first
  // member can make us forget the node before the tool reaches us.
  if (node == nullptr && is_banned(r.node)) return "OK";
  if (node == nullptr) return refuse_unknown(r.node);
  if (node == self_) return refuse(kNamesSelf, "ERR I tried hard but I can't forget myself...");
  if (self_->is_replica() && self_->primary == node) return refuse(kPeerInUse, "ERR Can't forget my master!");
  if (voters_->is_vote_needed(*node)) {
    return refuse(kVoteNeeded,
                  "ERR The voter list cannot be changed without this node's vote: forget those that are gone first, or "
                  "try again when the others answer");
  }
  forget(*node, kForgetBan);
  files_->must_save();
  return "OK";
}

// True if this node reaches too few judges to mark any node as FAIL. A judge is a node whose suspicion counts.
bool Membership::are_judges_too_few() const {
  const auto present = std::ranges::count_if(*nodes_, [&](const Node* n) {
    return (n == self_ || (links_->is_open(*n) && !n->has(kUnreachable))) && voters_->is_judge(*n);
  });
  return static_cast<size_t>(present) < voters_->judges_needed();
}

Answer Membership::handle(const request::ForgetOnProof& r) {
  const Node* node = nodes_->find(r.node);
  if (node == nullptr) return "OK";
  if (!node->failed() && !(node->pfail() && are_judges_too_few())) {
    return refuse(Refusal::Kind::kPeerAlive,
                  fmt::format("ERR {} has not failed: it does not look dead from here", r.node.view()));
  }
  if (!node->replicas.empty()) {
    return refuse(Refusal::Kind::kPeerInUse,
                  fmt::format("ERR {} is followed by {}", r.node.view(), node->replicas.front()->id.view()));
  }
  step_->log(
      LogLevel::kWarning,
      fmt::format("Forgetting {} and what it owned: a supervisor has proof that its data is gone.", r.node.view()));
  return handle(request::Forget{r.node});
}

void Membership::on_forgotten(const Node& sender, const std::vector<bus::ForgottenNode>& forgotten) {
  for (const bus::ForgottenNode& entry : forgotten) {
    const Node* node = nodes_->find(entry.id);
    if (node == self_ && sender.is_guccho()) {
      step_->notice(fmt::format("Node {} was told to forget this node.", sender.id.view()));
      peers_[sender].forgot_us_until = now() + kForgetBan;
      step_->changed(Urgency::kNow);
    }
    if (node == nullptr || node == self_ || node == &sender || node == self_->primary) continue;
    const auto ban = std::min(std::chrono::seconds(entry.ttl_s), kForgetBan);
    // Keep a node that we met after the FORGET was issued: the administrator's later MEET overrides the FORGET.
    if (peers_[*node].met_at >= now() - (kForgetBan - ban) - std::chrono::seconds(1)) continue;
    // Keep the node if the voter list cannot change without its vote. The sender's next heartbeat repeats the entry,
    // and we check again then.
    if (voters_->is_vote_needed(*node)) continue;
    forget(*node, ban);
    files_->save_now();
  }
}

void Membership::leave_cluster() {
  for (const Node* n : std::vector(nodes_->begin(), nodes_->end())) {
    if (n != self_) remove(*n);
  }
  bans_.clear();
  nodes_->change_flags(*self_, bus::kFlagMigrateTo, 0);
}

}  // namespace guccho::cluster
