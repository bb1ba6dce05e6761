// Sets and clears PFAIL and FAIL.
#pragma once

#include <string>

#include "node/cluster/context.h"

namespace guccho::cluster {

class Suspicions : Context {
 public:
  using Context::Context;

  void suspect(const Node& node, const std::string& why);
  void on_evidence_of_death(const Node& node, const char* evidence);
  void detect_failure(const Node& n);
  void add_failure_report(const Node& about, const NodeId& reporter);
  void remove_failure_report(const Node& about, const NodeId& reporter);
  size_t count_failure_reports(const Node& about);
  void mark_failed_if_agreed(const Node& node);
  void on_fail_message(const Node& sender, const NodeId& about);
  void on_reachable(const Node& node);

 private:
  bool spreads_failure(const Node& node);
  void push_suspicion(const Node& suspect);
};

}  // namespace guccho::cluster
