// The state lies in private fields of Node, since each gossip entry reads it.
#include "node/cluster/state/failure_detector.h"

namespace guccho::cluster {

void FailureDetector::set_suspected(Node& node, bool suspected) {
  node.suspicion_private_ = false;
  if (node.pfail() == suspected) return;
  suspected ? ++suspects_ : --suspects_;
  suspected ? node.set(bus::kFlagPfail) : node.clear(bus::kFlagPfail);
}

void FailureDetector::suspect_privately(Node& node) {
  set_suspected(node, true);
  node.suspicion_private_ = true;
}

void FailureDetector::outdate_suspicions() {
  for (Node* node : nodes_) node->suspicion_private_ = node->pfail();
}

void FailureDetector::mark_failed(Node& node) {
  set_suspected(node, false);
  node.set(bus::kFlagFail);
  node.failed_as_owner_ = node.owns_slots();
  node.failed_at_ = now_;
}

bool FailureDetector::add_report(Node& about, const NodeId& reporter) {
  const bool is_new = !remove_report(about, reporter);
  about.reports_.push_back({.reporter = reporter, .at = now_});
  return is_new;
}

bool FailureDetector::remove_report(Node& about, const NodeId& reporter) {
  return std::erase_if(about.reports_, [&](const FailureReport& report) { return report.reporter == reporter; }) != 0;
}

const std::vector<FailureReport>& FailureDetector::fresh_reports(Node& about, Micros validity) {
  std::erase_if(about.reports_, [&](const FailureReport& report) { return now_ - report.at > validity; });
  return about.reports_;
}

void FailureDetector::forget(Node& node) {
  for (Node* other : nodes_) remove_report(*other, node.id);
  set_suspected(node, false);
}

}  // namespace guccho::cluster
