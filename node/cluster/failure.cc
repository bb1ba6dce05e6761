// Failure detection: what we suspect (PFAIL), what a majority of the judges suspects (FAIL), and how both end.
#include <fmt/core.h>

#include <algorithm>

#include "node/cluster/rules.h"

namespace guccho::cluster {

namespace {

// Reports and refusals count for 2 T.
constexpr int kReportValidity = 2;
// A primary that still owns slots 2 T after it failed was not replaced: when it answers again it is taken back.
constexpr int kFailUndo = 2;
// A new suspicion is pushed to the replicas of the suspect, who can act on it, and to at most this many other judges.
constexpr size_t kPushTargets = 16;

// All nodes notice a killed process at once. In a large cluster, few of them tell the others.
bool spreads_failure(Core& c, const Node& node) {
  return !c.flat.is_on || is_judge(c, *c.self) || are_of_one_shard(*c.self, node);
}

// The news cannot wait for the next heartbeat: every judge that suspects tells the suspect's replicas and other judges.
void push_suspicion(Core& c, Node& suspect) {
  if (!spreads_failure(c, suspect)) return;
  for (Node* r : suspect.replicas) {
    if (r != c.self && !r->has(bus::kFlagPfail | bus::kFlagFail)) push_news(c, *r);
  }
  size_t pushed = 0;
  for (Node* n : c.nodes) {
    if (n == c.self || n == &suspect || n->primary == &suspect || n->has(bus::kFlagPfail | bus::kFlagFail)) continue;
    if (!is_judge(c, *n)) continue;
    push_news(c, *n);
    if (++pushed == kPushTargets) break;
  }
}

}  // namespace

void suspect(Core& c, Node& node, const std::string& why) {
  if (node.pfail_now() || node.failed()) return;
  c.failures.set_suspected(node, true);
  c.changed(Urgency::kTick);
  c.log(LogLevel::kDebug, fmt::format("*** NODE {} possibly failing: {}", node.id.view(), why));
  c.count("guccho_cluster_suspicions_total");
  push_suspicion(c, node);
  mark_failed_if_agreed(c, node);
}

void on_evidence_of_death(Core& c, Node& node, const char* evidence) {
  // Only between Guccho nodes, and only of a process that we know has run: a peer that was never up since we started
  // may simply start later than we did.
  if (!node.is_guccho() || !node.answered_here || node.in_handshake()) return;
  suspect(c, node, evidence);
}

void detect_failure(Core& c, Node& n) {
  if (n.in_handshake() || !n.ping_sent) return;
  const Micros silence = c.now - std::max(*n.ping_sent, n.heard);
  if (silence > peer_timeout(c)) return suspect(c, n, "no answer within the node timeout");
  if (silence <= silence_timeout(c, n) || n.pfail() || n.failed()) return;
  // This primary must stop serving in time. But overloaded voters must not depose each other.
  c.failures.suspect_privately(n);
  c.changed(Urgency::kTick);
}

void add_failure_report(Core& c, Node& about, const NodeId& reporter) {
  if (!c.failures.add_report(about, reporter)) return;
  c.log(LogLevel::kVerbose,
        fmt::format("Node {} reported node {} as not reachable.", reporter.view(), about.id.view()));
}

void remove_failure_report(Core& c, Node& about, const NodeId& reporter) {
  if (c.failures.remove_report(about, reporter)) {
    c.log(LogLevel::kVerbose,
          fmt::format("Node {} reported node {} is back online.", reporter.view(), about.id.view()));
  }
}

size_t count_failure_reports(Core& c, Node& about) {
  const auto& reports = c.failures.fresh_reports(about, c.config.node_timeout * kReportValidity);
  return static_cast<size_t>(std::ranges::count_if(reports, [&c](const FailureReport& r) {
    const Node* reporter = c.find(r.reporter);
    return reporter != nullptr && is_judge(c, *reporter);
  }));
}

void mark_failed_if_agreed(Core& c, Node& node) {
  if (!node.pfail_now() || node.failed()) return;  // nobody's word alone: we must not reach it ourselves
  const size_t agreeing = count_failure_reports(c, node) + (is_judge(c, *c.self) ? 1 : 0);
  if (agreeing < judges_needed(c)) return;
  c.failures.mark_failed(node);
  c.save_later = true;
  c.changed(Urgency::kNow);
  c.notice(fmt::format("Marking node {} as failing (quorum reached).", node.id.view()));
  // Told to everybody, also by a replica: whoever reaches this node must agree from now on.
  if (spreads_failure(c, node)) broadcast(c, bus::MessageType::kFail, bus::FailBody{.failed = node.id});
}

void on_fail_message(Core& c, Node& sender, const NodeId& about) {
  Node* n = c.find(about);
  if (n == nullptr || n == c.self || n->failed()) return;
  c.notice(fmt::format("FAIL message received from {} about {}", sender.id.view(), about.view()));
  c.failures.mark_failed(*n);
  c.save_later = true;
  c.changed(Urgency::kNow);
}

void on_reachable(Core& c, Node& node) {
  if (node.pfail()) {
    c.failures.set_suspected(node, false);
    c.changed(Urgency::kTick);
    return;
  }
  if (!node.failed()) return;
  if (node.is_replica() || !node.owns_slots()) {
    c.notice(fmt::format("Clear FAIL state for node {}: {} is reachable again.", node.id.view(),
                         node.is_replica() ? "replica" : "master without slots"));
  } else if (!c.failures.failed_as_owner(node)) {
    c.notice(fmt::format("Clear FAIL state for node {}: it has got its slots since.", node.id.view()));
  } else if (c.failures.failed_for(node) > c.config.node_timeout * kFailUndo) {
    c.notice(
        fmt::format("Clear FAIL state for node {}: is reachable again and nobody is serving its slots after some "
                    "time.",
                    node.id.view()));
  } else {
    return;
  }
  c.failures.clear_failed(node);
  c.save_later = true;
  c.changed(Urgency::kNow);
}

}  // namespace guccho::cluster
