// Sends PING, PONG and MEET.
#pragma once

#include <optional>
#include <set>

#include "node/cluster/context.h"

namespace guccho::cluster {

class Heartbeats : Context {
 public:
  using Context::Context;

  void send_heartbeat(LinkId link, bus::MessageType type, const Node* to);
  // Answers a PING or MEET.
  void send_pong(LinkId link, const Node* to, const bus::PingBody& ping);
  // A PING or PONG that tells of nobody but us.
  void send_greeting(LinkId link, bus::MessageType type, const Node* to);
  // Tells a banned node that we forget it, and closes the link behind that message.
  void send_farewell(const Node& node);
  void send_ping(const Node& node);
  // A PONG to all, so that they learn of our new role or slots at once.
  void broadcast_pong();
  void ping_if_due(const Node& n);
  // The one not heard from longest among a few.
  void ping_at_random();
  // The node gets a PING, at once or with the next batch.
  void push_news(const Node& n);
  // After each event.
  void send_news();

 private:
  bus::Extensions extensions_for(const Node* to);
  void send_heartbeat(LinkId link, bus::MessageType type, const Node* to, bus::PingBody body);

  std::set<NodeId> news_for_;  // these get a heartbeat with new suspicions
  Instant next_news_{};
  std::optional<Instant> last_random_ping_;
};

}  // namespace guccho::cluster
