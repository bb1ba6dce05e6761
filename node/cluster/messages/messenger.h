// Sends all messages but heartbeats, and makes the header of each message.
#pragma once

#include "node/cluster/config.h"
#include "node/cluster/messages/health_note.h"
#include "node/cluster/quorum/acceptor.h"
#include "node/cluster/quorum/voters.h"
#include "node/cluster/state/candidacy.h"
#include "node/cluster/state/local_data.h"
#include "node/cluster/state/membership.h"
#include "node/cluster/state/node.h"
#include "node/cluster/state/service_state.h"
#include "node/cluster/state/slot_owners.h"
#include "node/cluster/state/step_context.h"
#include "node/cluster/state/voter_register.h"

namespace guccho::cluster {

struct MessengerUses {
  const Config& config_;
  StepContext& step_;
  const Membership& nodes_;
  Node* const self_;
  const SlotOwners& slots_;
  const VoterRegister& electorate_;
  const LocalData& data_;
  const Candidacy& election_;
  const ManualFailover& manual_;
  const ServiceState& service_;
  const Acceptor& acceptor_;
  const Voters& voters_;
};

class Messenger : private MessengerUses {
 public:
  explicit Messenger(const MessengerUses& uses) : MessengerUses(uses) {}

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
