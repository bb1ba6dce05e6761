// Sends all messages but heartbeats, and makes the header of each message.
#pragma once

#include "node/cluster/context.h"
#include "node/cluster/messages/health_note.h"

namespace guccho::cluster {

class Messenger : Context {
 public:
  using Context::Context;

  bus::Header make_header(bus::MessageType type, const Node* to);
  void send_message(LinkId link, bus::Message message);
  void send_to(Node& node, bus::Message message);  // does nothing while the link is not open
  // These two send nothing to a node that would not understand the note.
  void send_note(Node& to, const HealthNote& note);
  void send_note(LinkId link, const Node& to, const HealthNote& note);
  void broadcast(bus::MessageType type, const bus::Body& body);
  void send_claim_message(Node& to, bus::ClaimBody::Step step, const bus::Claim& claim = {});
  bus::Ledger make_ledger();
  void send_update(Node& to, Node& owner);
};

}  // namespace guccho::cluster
