// Passes each message to its rules.
#pragma once

#include "node/cluster/decisions/claims.h"
#include "node/cluster/decisions/election.h"
#include "node/cluster/decisions/electorate.h"
#include "node/cluster/decisions/epochs.h"
#include "node/cluster/decisions/reelection.h"
#include "node/cluster/decisions/voting.h"
#include "node/cluster/dispatch/claim_messages.h"
#include "node/cluster/dispatch/gossip.h"
#include "node/cluster/health/port_probes.h"
#include "node/cluster/health/relief.h"
#include "node/cluster/messages/health_note.h"
#include "node/cluster/messages/heartbeat.h"
#include "node/cluster/messages/messenger.h"
#include "node/cluster/peers/admission.h"
#include "node/cluster/peers/answers.h"
#include "node/cluster/peers/failure.h"
#include "node/cluster/peers/flat_bus.h"
#include "node/cluster/peers/handshake.h"
#include "node/cluster/peers/incarnation.h"
#include "node/cluster/peers/links.h"
#include "node/cluster/queries/bus_timing.h"
#include "node/cluster/queries/copy_age.h"
#include "node/cluster/queries/fitness.h"
#include "node/cluster/quorum/acceptor.h"
#include "node/cluster/roles/manual_failover.h"
#include "node/cluster/roles/ownership.h"
#include "node/cluster/roles/roster.h"
#include "node/cluster/roles/shard_moves.h"
#include "node/cluster/roles/twin_writes.h"
#include "node/cluster/state/bus_state.h"
#include "node/cluster/state/membership.h"
#include "node/cluster/state/node.h"
#include "node/cluster/state/save_requests.h"
#include "node/cluster/state/slot_owners.h"
#include "node/cluster/state/step_context.h"

namespace guccho::cluster {

struct PacketsUses {
  StepContext& step_;
  SaveRequests& saves_;
  Membership& nodes_;
  Node* const self_;
  const SlotOwners& slots_;
  BusState& bus_;
  Acceptor& acceptor_;
  const BusTiming& timing_;
  const CopyAge& copy_age_;
  const FitnessChecks& fitness_;
  Messenger& messenger_;
  Heartbeats& heartbeats_;
  Suspicions& suspicions_;
  Answers& answers_;
  Links& links_;
  Admission& admission_;
  Handshakes& handshakes_;
  Incarnations& incarnations_;
  FlatBus& flat_bus_;
  TwinWrites& twin_writes_;
  MoveNews& move_news_;
  ManualFailovers& manual_failovers_;
  Rosters& rosters_;
  Ownership& ownership_;
  ListAgreement& list_agreement_;
  Voting& voting_;
  Election& elections_;
  Reelection& reelection_;
  Claims& claims_;
  EpochGrants& epochs_;
  Reliefs& reliefs_;
  PortProbes& port_probes_;
  GossipIntake& gossip_;
  ClaimMessages& claim_messages_;
};

class Packets : private PacketsUses {
 public:
  explicit Packets(const PacketsUses& uses) : PacketsUses(uses) {}

  void on_event(const MessageReceived& e);

 private:
  void learn_from_header(Node& sender, const bus::Header& h);
  bool has_forgotten_its_election(Node& sender, const bus::Header& h);
  void learn_successor(const Node& sender, const bus::Header& h);
  void measure_round_trip(const Node& n);
  void on_pong(Node& n);
  void on_stranger_at_address(Node& n, const NodeId& stranger);
  bool on_link_answer(const MessageReceived& e);
  void on_heartbeat(const MessageReceived& e);
  void on_health_note(Node& sender, const HealthNote& note);
  void on_publish(const bus::Message& m);
  // After the claims of a heartbeat were taken in.
  void close_votes(const Node& sender, const bus::Header& h);
};

}  // namespace guccho::cluster
