// The state lies in private fields of Node, since each gossip entry reads it.
#include "node/cluster/state/failure_detector.h"

namespace guccho::cluster {

void FailureDetector::set_suspected(const Node& node, bool suspected) {
  node.suspicion_private_ = false;
  if (node.pfail() == suspected) return;
  suspected ? ++suspects_ : --suspects_;
  nodes_.set_health(node, suspected ? Health::kSuspected : Health::kUp);
}

void FailureDetector::suspect_privately(const Node& node) {
  set_suspected(node, true);
  node.suspicion_private_ = true;
}

void FailureDetector::outdate_suspicions() {
  for (const Node* node : nodes_) node->suspicion_private_ = node->pfail();
}

void FailureDetector::mark_failed(const Node& node) {
  set_suspected(node, false);
  nodes_.set_health(node, Health::kFailed);
  node.failed_as_owner_ = node.owns_slots();
  node.failed_at_ = now_;
}

bool FailureDetector::add_report(const Node& about, const NodeId& reporter) {
  const bool is_new = !remove_report(about, reporter);
  about.reports_.push_back({.reporter = reporter, .at = now_});
  return is_new;
}

bool FailureDetector::remove_report(const Node& about, const NodeId& reporter) {
  return std::erase_if(about.reports_, [&](const FailureReport& report) { return report.reporter == reporter; }) != 0;
}

const std::vector<FailureReport>& FailureDetector::fresh_reports(const Node& about, Micros validity) {
  std::erase_if(about.reports_, [&](const FailureReport& report) { return now_ - report.at > validity; });
  return about.reports_;
}

void FailureDetector::forget(const Node& node) {
  for (const Node* other : nodes_) remove_report(*other, node.id);
  set_suspected(node, false);
}

}  // namespace guccho::cluster
