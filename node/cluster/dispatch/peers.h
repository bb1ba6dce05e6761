// All that a tick does for each peer.
#pragma once

#include "node/cluster/config.h"
#include "node/cluster/messages/heartbeat.h"
#include "node/cluster/peers/admission.h"
#include "node/cluster/peers/answers.h"
#include "node/cluster/peers/failure.h"
#include "node/cluster/peers/handshake.h"
#include "node/cluster/peers/links.h"
#include "node/cluster/queries/bus_timing.h"
#include "node/cluster/state/membership.h"
#include "node/cluster/state/node.h"
#include "node/cluster/state/step_context.h"

namespace guccho::cluster {

struct PeerTicksUses {
  const Config& config_;
  StepContext& step_;
  Membership& nodes_;
  Node* const self_;
  const BusTiming& timing_;
  Heartbeats& heartbeats_;
  Suspicions& suspicions_;
  Answers& answers_;
  Links& links_;
  Admission& admission_;
  const Handshakes& handshakes_;
};

class PeerTicks : private PeerTicksUses {
 public:
  explicit PeerTicks(const PeerTicksUses& uses) : PeerTicksUses(uses) {}

  void tick();

 private:
  Instant next_look(const Node& n);
};

}  // namespace guccho::cluster
