// Judges a peer by its answers.
#pragma once

#include <optional>

#include "node/cluster/config.h"
#include "node/cluster/messages/health_note.h"
#include "node/cluster/messages/heartbeat.h"
#include "node/cluster/messages/messenger.h"
#include "node/cluster/peers/failure.h"
#include "node/cluster/queries/bus_timing.h"
#include "node/cluster/quorum/voters.h"
#include "node/cluster/state/bus_state.h"
#include "node/cluster/state/membership.h"
#include "node/cluster/state/node.h"
#include "node/cluster/state/step_context.h"

namespace guccho::cluster {

struct AnswersUses {
  const Config& config_;
  StepContext& step_;
  Membership& nodes_;
  Node* const self_;
  const BusState& bus_;
  const Voters& voters_;
  const BusTiming& timing_;
  Messenger& messenger_;
  Heartbeats& heartbeats_;
  Suspicions& suspicions_;
};

class Answers : private AnswersUses {
 public:
  explicit Answers(const AnswersUses& uses) : AnswersUses(uses) {}

  // Returns nullopt if no answer is awaited, or if the judges know of its delay.
  std::optional<Instant> answer_late_at(const Node& n) const;
  void spread_late_answer(Node& n);
  void on_late_answer(const HealthNote& note);
  void on_ping_of_member(Node& sender, LinkId link);
  void on_inbound_message(Node& sender, LinkId link);
  void on_no_answer(Node& sender);

 private:
  void check_only_sends(Node& sender, LinkId link);
  void ask_now(Node& node, Micros delay);
};

}  // namespace guccho::cluster
