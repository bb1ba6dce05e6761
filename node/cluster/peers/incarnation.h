// Keeps one node ID to one process.
#pragma once

#include "node/cluster/config.h"
#include "node/cluster/messages/heartbeat.h"
#include "node/cluster/messages/messenger.h"
#include "node/cluster/queries/bus_timing.h"
#include "node/cluster/state/membership.h"
#include "node/cluster/state/node.h"
#include "node/cluster/state/service_state.h"
#include "node/cluster/state/step_context.h"

namespace guccho::cluster {

struct IncarnationsUses {
  const Config& config_;
  StepContext& step_;
  const Membership& nodes_;
  Node* const self_;
  ServiceState& service_;
  const BusTiming& timing_;
  Messenger& messenger_;
  Heartbeats& heartbeats_;
};

class Incarnations : private IncarnationsUses {
 public:
  explicit Incarnations(const IncarnationsUses& uses) : IncarnationsUses(uses) {}

  // Returns false if the message must be ignored. The sender is a known node.
  bool admits_process(Node& sender, const MessageReceived& e);
  // After each event.
  void review_rejections();

 private:
  bool still_answers(const Node& node) const;
  void send_rejection(LinkId link);
  bool rejects_this_process(const Node& peer) const;
  bool has_lasted() const;
};

}  // namespace guccho::cluster
