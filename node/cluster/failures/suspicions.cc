// How a peer becomes Suspected, Failed, and Trusted again.
#include <fmt/core.h>

#include "node/cluster/failures/failure_detector.h"
#include "node/cluster/files/state_files.h"
#include "node/cluster/gossip/gossip.h"
#include "node/cluster/invariant.h"
#include "node/cluster/leases/leases.h"
#include "node/cluster/links/links.h"
#include "node/cluster/voters/voters.h"

namespace guccho::cluster {
namespace {

// The next two durations are multiples of the node timeout.
constexpr int kReportValidity = 2;
constexpr int kTimeForElection = 2;
constexpr size_t kMaxJudgesPushed = 16;

}  // namespace

void FailureDetector::set_state(const Node& peer, State state) {
  const bool is_suspected = std::holds_alternative<Suspected>(state);
  suspects_ = suspects_ - (peer.pfail() ? 1 : 0) + (is_suspected ? 1 : 0);
  nodes_->set_health(peer, is_suspected                            ? Health::kSuspected
                           : std::holds_alternative<Failed>(state) ? Health::kFailed
                                                                   : Health::kUp);
  peers_[peer].state = state;
}

bool FailureDetector::is_openly_suspected(const Node& peer) const {
  return peer.pfail() && !std::get<Suspected>(peers_[peer].state).is_private;
}

void FailureDetector::start() {
  for (const Node* n : *nodes_) {
    if (!n->failed()) continue;
    peers_[*n].failed_before_start = true;
    set_state(*n, Failed{now(), n->owns_slots()});
  }
}

// True if this node tells other nodes of the peer's failure. All nodes notice a killed process at the same time, and
// would flood a large cluster with the news. So on the flat bus, only the judges and the peer's shard send the news.
bool FailureDetector::spreads_news_of(const Node& peer) const {
  return !gossip_->is_flat() || voters_->is_judge(*self_) || are_of_one_shard(*self_, peer);
}

// Reports a new suspicion at once to the suspect's replicas and to the judges (the nodes whose suspicions count). So a
// failover need not wait for the next regular heartbeat.
void FailureDetector::push_suspicion(const Node& suspect) {
  if (!spreads_news_of(suspect)) return;
  for (const Node* replica : suspect.replicas) {
    if (replica != self_ && !replica->has(kUnreachable)) gossip_->push_news(*replica);
  }
  size_t pushed = 0;
  for (const Node* n : *nodes_) {
    if (n == self_ || n->primary == &suspect || n->has(kUnreachable) || !voters_->is_judge(*n)) continue;
    gossip_->push_news(*n);
    if (++pushed == kMaxJudgesPushed) break;
  }
}

void FailureDetector::suspect(const Node& peer, std::string_view why) {
  if (is_openly_suspected(peer) || peer.failed()) return;
  set_state(peer, Suspected{});
  step_->changed(Urgency::kTick);
  step_->log(LogLevel::kDebug, fmt::format("*** NODE {} possibly failing: {}", peer.id.view(), why));
  step_->count("guccho_cluster_suspicions_total");
  push_suspicion(peer);
  fail_if_agreed(peer);
}

// Called on direct evidence that the peer is dead, such as a refused connection. Suspects a Guccho peer at once. Skips
// a peer that has not answered since this process started, because that peer may still be starting.
void FailureDetector::on_evidence_of_death(const Node& peer, std::string_view evidence) {
  leases_->on_evidence_of_death(peer);
  if (peer.is_guccho() && has_answered(peer) && !peer.in_handshake()) suspect(peer, evidence);
}

void FailureDetector::detect_silence(const Node& peer) {
  if (peer.in_handshake() || !awaited_since(peer)) return;
  const Micros silence = now() - silent_since(peer);
  if (silence > timeout()) return suspect(peer, "no answer within the node timeout");
  if (silence <= timeout_for(peer) || peer.has(kUnreachable)) return;
  // The silence is longer than timeout_for(peer), but still within timeout(). That happens only if this node owns
  // slots, the peer is a voter, and overload has extended timeout(). This node may be cut off, and must then stop
  // serving before the voters replace it. So it suspects the peer now. But the peer may only be slow, so the suspicion
  // stays private (neither gossiped nor counted towards FAIL) until timeout() has passed.
  set_state(peer, Suspected{.is_private = true});
  step_->changed(Urgency::kTick);
}

bool FailureDetector::is_valid(const Report& report) const {
  return now() - report.at <= config_.node_timeout * kReportValidity;
}

size_t FailureDetector::count_reports(const Node& about) const {
  return static_cast<size_t>(std::ranges::count_if(peers_[about].reports, [&](const Report& report) {
    const Node* judge = nodes_->find(report.judge);
    return is_valid(report) && judge != nullptr && voters_->is_judge(*judge);
  }));
}

Answer FailureDetector::handle(const request::CountFailureReports& r) const {
  const Node* node = nodes_->find(r.node);
  if (node == nullptr) return refuse_unknown(r.node);
  return std::to_string(count_reports(*node));
}

bool FailureDetector::erase_report(const Node& about, const NodeId& judge) {
  return std::erase_if(peers_[about].reports, [&](const Report& report) { return report.judge == judge; }) != 0;
}

void FailureDetector::on_gossip(const Node& sender, const Node& about, const bus::Gossip& entry) {
  const bool is_accused = (entry.flags & kUnreachable) != 0;
  if (voters_->is_judge(sender)) {
    if (erase_report(about, sender.id) != is_accused) {
      step_->log(LogLevel::kVerbose,
                 is_accused
                     ? fmt::format("Node {} regards node {} as not reachable.", sender.id.view(), about.id.view())
                     : fmt::format("Node {} reaches node {} again.", sender.id.view(), about.id.view()));
    }
    if (is_accused) {
      peers_[about].reports.push_back({sender.id, now()});
      fail_if_agreed(about);
    }
  }
  if (!is_accused) learn_answer_time(about, entry);
}

void FailureDetector::mark_failed(const Node& peer) {
  set_state(peer, Failed{now(), peer.owns_slots()});
  files_->save_later();
  step_->changed(Urgency::kNow);
}

void FailureDetector::fail_if_agreed(const Node& peer) {
  if (!is_openly_suspected(peer)) return;
  std::erase_if(peers_[peer].reports, [&](const Report& report) { return !is_valid(report); });
  const size_t agreeing = count_reports(peer) + (voters_->is_judge(*self_) ? 1 : 0);
  if (agreeing < voters_->judges_needed()) return;
  mark_failed(peer);
  step_->notice(fmt::format("Marking node {} as failed: a majority agrees.", peer.id.view()));
  if (spreads_news_of(peer)) links_->broadcast(bus::MessageType::kFail, bus::FailBody{peer.id});
}

void FailureDetector::on_fail_message(const Node& sender, const NodeId& about) {
  const Node* peer = nodes_->find(about);
  if (peer == nullptr || peer == self_ || peer->failed()) return;
  step_->notice(fmt::format("Node {} announces that node {} has failed", sender.id.view(), about.view()));
  mark_failed(*peer);
}

// Called when the peer answers: clears its PFAIL or FAIL. A slot owner stays Failed for a while, so that an election in
// progress can finish.
void FailureDetector::trust_again(const Node& peer) {
  if (peer.pfail()) {
    set_state(peer, Trusted{});
    return step_->changed(Urgency::kTick);
  }
  if (!peer.failed()) return;
  std::string_view why;
  if (peer.is_replica() || !peer.owns_slots()) {
    why = peer.is_replica() ? "this replica answers again" : "this primary without slots answers again";
  } else if (!std::get<Failed>(peers_[peer].state).owned_slots) {
    why = "it has got its slots since";
  } else if (failed_for(peer) > config_.node_timeout * kTimeForElection) {
    why = "it answers again, and no replica took its slots";
  } else {
    return;
  }
  step_->notice(fmt::format("Node {} is no longer failed: {}.", peer.id.view(), why));
  set_state(peer, Trusted{});
  files_->save_later();
  step_->changed(Urgency::kNow);
}

void FailureDetector::forget(const Node& node) {
  for (const Node* other : *nodes_) erase_report(*other, node.id);
  set_state(node, Trusted{});
}

void FailureDetector::audit() const {
  for (const Node* n : *nodes_) {
    const State& state = peers_[*n].state;
    require(
        n->pfail() == std::holds_alternative<Suspected>(state) && n->failed() == std::holds_alternative<Failed>(state),
        "the flags PFAIL and FAIL show the state");
  }
  require(std::ranges::count_if(*nodes_, &Node::pfail) == static_cast<ptrdiff_t>(suspects_), "each suspect is counted");
  require(!self_->has(kUnreachable), "a node does not suspect itself");
}

}  // namespace guccho::cluster
