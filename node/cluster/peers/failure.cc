// Failure detection: what we suspect (PFAIL), what a majority of the judges suspects (FAIL), and how both end.
#include "node/cluster/peers/failure.h"

#include <fmt/core.h>

#include "node/cluster/files/state_files.h"
#include "node/cluster/links/links.h"
#include "node/cluster/messages/heartbeat.h"
#include "node/cluster/queries/bus_timing.h"
#include "node/cluster/quorum/voters.h"
#include "node/cluster/state/bus_state.h"
#include "node/cluster/state/failure_detector.h"

namespace guccho::cluster {
namespace {

// Reports and refusals count for 2 T.
constexpr int kReportValidity = 2;
// A primary that still owns slots 2 T after it failed was not replaced: when it answers again it is taken back.
constexpr int kFailUndo = 2;
// A new suspicion is pushed to the replicas of the suspect, who can act on it, and to at most this many other judges.
constexpr size_t kPushTargets = 16;

}  // namespace

// All nodes notice a killed process at once. In a large cluster, few of them tell the others.
bool Suspicions::spreads_failure(const Node& node) {
  return !bus_.is_flat || voters_.is_judge(*self_) || are_of_one_shard(*self_, node);
}

// The news cannot wait for the next heartbeat: every judge that suspects tells the suspect's replicas and other judges.
void Suspicions::push_suspicion(const Node& suspect) {
  if (!spreads_failure(suspect)) return;
  for (const Node* r : suspect.replicas) {
    if (r != self_ && !r->has(bus::kFlagPfail | bus::kFlagFail)) heartbeats_.push_news(*r);
  }
  size_t pushed = 0;
  for (const Node* n : *nodes_) {
    if (n == self_ || n == &suspect || n->primary == &suspect || n->has(bus::kFlagPfail | bus::kFlagFail)) continue;
    if (!voters_.is_judge(*n)) continue;
    heartbeats_.push_news(*n);
    if (++pushed == kPushTargets) break;
  }
}

void Suspicions::suspect(const Node& node, const std::string& why) {
  if (node.pfail_now() || node.failed()) return;
  failures_.set_suspected(node, true);
  step_->changed(Urgency::kTick);
  step_->log(LogLevel::kDebug, fmt::format("*** NODE {} possibly failing: {}", node.id.view(), why));
  step_->count("guccho_cluster_suspicions_total");
  push_suspicion(node);
  mark_failed_if_agreed(node);
}

void Suspicions::on_evidence_of_death(const Node& node, const char* evidence) {
  // Only between Guccho nodes, and only of a process that we know has run: a peer that was never up since we started
  // may simply start later than we did.
  if (!node.is_guccho() || !node.answered_here || node.in_handshake()) return;
  suspect(node, evidence);
}

void Suspicions::detect_failure(const Node& n) {
  if (n.in_handshake() || !n.ping_sent) return;
  const Micros silence = now() - std::max(*n.ping_sent, n.heard);
  if (silence > timing_.peer_timeout()) return suspect(n, "no answer within the node timeout");
  if (silence <= timing_.silence_timeout(n) || n.pfail() || n.failed()) return;
  // This primary must stop serving in time. But overloaded voters must not depose each other.
  failures_.suspect_privately(n);
  step_->changed(Urgency::kTick);
}

void Suspicions::add_failure_report(const Node& about, const NodeId& reporter) {
  if (!failures_.add_report(about, reporter)) return;
  step_->log(LogLevel::kVerbose,
             fmt::format("Node {} regards node {} as not reachable.", reporter.view(), about.id.view()));
}

void Suspicions::remove_failure_report(const Node& about, const NodeId& reporter) {
  if (failures_.remove_report(about, reporter)) {
    step_->log(LogLevel::kVerbose, fmt::format("Node {} reaches node {} again.", reporter.view(), about.id.view()));
  }
}

size_t Suspicions::count_failure_reports(const Node& about) {
  const auto& reports = failures_.fresh_reports(about, config_.node_timeout * kReportValidity);
  return static_cast<size_t>(std::ranges::count_if(reports, [&](const FailureReport& r) {
    const Node* reporter = nodes_->find(r.reporter);
    return reporter != nullptr && voters_.is_judge(*reporter);
  }));
}

void Suspicions::mark_failed_if_agreed(const Node& node) {
  if (!node.pfail_now() || node.failed()) return;  // nobody's word alone: we must not reach it ourselves
  const size_t agreeing = count_failure_reports(node) + (voters_.is_judge(*self_) ? 1 : 0);
  if (agreeing < voters_.judges_needed()) return;
  failures_.mark_failed(node);
  files_->save_later();
  step_->changed(Urgency::kNow);
  step_->notice(fmt::format("Marking node {} as failed: a majority agrees.", node.id.view()));
  // Told to everybody, also by a replica: whoever reaches this node must agree from now on.
  if (spreads_failure(node)) links_->broadcast(bus::MessageType::kFail, bus::FailBody{.failed = node.id});
}

void Suspicions::on_fail_message(const Node& sender, const NodeId& about) {
  const Node* n = nodes_->find(about);
  if (n == nullptr || n == self_ || n->failed()) return;
  step_->notice(fmt::format("Node {} announces that node {} has failed", sender.id.view(), about.view()));
  failures_.mark_failed(*n);
  files_->save_later();
  step_->changed(Urgency::kNow);
}

void Suspicions::on_reachable(const Node& node) {
  if (node.pfail()) {
    failures_.set_suspected(node, false);
    step_->changed(Urgency::kTick);
    return;
  }
  if (!node.failed()) return;
  if (node.is_replica() || !node.owns_slots()) {
    step_->notice(fmt::format("Node {} is no longer failed: this {} answers again.", node.id.view(),
                              node.is_replica() ? "replica" : "primary without slots"));
  } else if (!failures_.failed_as_owner(node)) {
    step_->notice(fmt::format("Node {} is no longer failed: it has got its slots since.", node.id.view()));
  } else if (failures_.failed_for(node) > config_.node_timeout * kFailUndo) {
    step_->notice(
        fmt::format("Node {} is no longer failed: it answers again, and no replica took its slots.", node.id.view()));
  } else {
    return;
  }
  failures_.clear_failed(node);
  files_->save_later();
  step_->changed(Urgency::kNow);
}

}  // namespace guccho::cluster
