// Judges a peer by its answers.
#pragma once

#include <optional>

#include "node/cluster/context.h"
#include "node/cluster/messages/health_note.h"

namespace guccho::cluster {

class Answers : Context {
 public:
  using Context::Context;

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
