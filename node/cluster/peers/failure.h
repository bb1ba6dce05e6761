// Sets and clears PFAIL and FAIL.
#pragma once

#include <string>

#include "node/cluster/config.h"
#include "node/cluster/messages/heartbeat.h"
#include "node/cluster/messages/messenger.h"
#include "node/cluster/queries/bus_timing.h"
#include "node/cluster/quorum/voters.h"
#include "node/cluster/state/bus_state.h"
#include "node/cluster/state/failure_detector.h"
#include "node/cluster/state/membership.h"
#include "node/cluster/state/node.h"
#include "node/cluster/state/save_requests.h"
#include "node/cluster/state/step_context.h"

namespace guccho::cluster {

struct SuspicionsUses {
  const Config& config_;
  StepContext& step_;
  SaveRequests& saves_;
  const Membership& nodes_;
  Node* const self_;
  FailureDetector& failures_;
  const BusState& bus_;
  const Voters& voters_;
  const BusTiming& timing_;
  Messenger& messenger_;
  Heartbeats& heartbeats_;
};

class Suspicions : private SuspicionsUses {
 public:
  explicit Suspicions(const SuspicionsUses& uses) : SuspicionsUses(uses) {}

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
