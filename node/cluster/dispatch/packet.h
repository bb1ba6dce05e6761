// Passes each message to its rules.
#pragma once

#include "node/cluster/context.h"
#include "node/cluster/links/health_note.h"

namespace guccho::cluster {

class Packets : Context {
 public:
  using Context::Context;

  void on_event(const MessageReceived& e);

 private:
  void learn_from_header(const Node& sender, const bus::Header& h);
  void on_heartbeat(const MessageReceived& e);
  void on_health_note(const Node& sender, const HealthNote& note);
  // After the claims of a heartbeat were taken in.
  void close_votes(const Node& sender, const bus::Header& h);
};

}  // namespace guccho::cluster
