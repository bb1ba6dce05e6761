// Judges a peer by its answers.
#pragma once

#include <optional>

#include "node/cluster/context.h"
#include "node/cluster/links/health_note.h"

namespace guccho::cluster {

class Answers : Context {
 public:
  using Context::Context;

  // Returns nullopt if no answer is awaited, or if the judges know of its delay.
  std::optional<Instant> answer_late_at(const Node& n) const;
  void spread_late_answer(const Node& n);
  void on_late_answer(const HealthNote& note);
  void on_ping_of_member(const Node& sender, LinkId link);
  void on_inbound_message(const Node& sender, LinkId link);
  void on_no_answer(const Node& sender);

 private:
  void check_only_sends(const Node& sender, LinkId link);
  void ask_now(const Node& node, Micros delay);
};

}  // namespace guccho::cluster
