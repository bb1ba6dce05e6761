// Sets and clears PFAIL and FAIL.
#pragma once

#include <string>

#include "node/cluster/context.h"

namespace guccho::cluster {

class Suspicions : Context {
 public:
  using Context::Context;

  void suspect(Node& node, const std::string& why);
  void on_evidence_of_death(Node& node, const char* evidence);
  void detect_failure(Node& n);
  void add_failure_report(Node& about, const NodeId& reporter);
  void remove_failure_report(Node& about, const NodeId& reporter);
  size_t count_failure_reports(Node& about);
  void mark_failed_if_agreed(Node& node);
  void on_fail_message(Node& sender, const NodeId& about);
  void on_reachable(Node& node);

 private:
  bool spreads_failure(const Node& node);
  void push_suspicion(Node& suspect);
};

}  // namespace guccho::cluster
