// Passes each event to the protocols that it concerns, in a fixed order. The dispatcher makes no decisions itself.
#pragma once

#include <vector>

#include "node/cluster/context.h"
#include "node/cluster/dispatch/view_builder.h"
#include "node/cluster/links/health_note.h"
#include "node/cluster/persisted.h"

namespace guccho::cluster {

class Dispatcher : Context {
 public:
  explicit Dispatcher(Core& core) : Context(core), views_(core) {}

  // Gives each protocol its part of nodes.conf and the state file, and builds the first view.
  void restore(const PersistedData& stored);
  // Handles one event, and collects the effects in `step_`. A ConfigChanged event overwrites `config`.
  void run_step(const Event& event, Config& config);
  // Checks the invariants that are too costly to check in a real node. The simulators call this after each step.
  void audit() const;

 private:
  // dispatcher.cc
  void start();
  void reconfigure(Config& config, const Config& next);
  void visit_peers();
  void on_event(const Tick&);
  void on_event(const LinkEstablished& e);
  void on_event(const LinkFailed& e);
  void on_event(const DatasetLoaded& e);
  void on_event(const DatasetStatus& e);
  void on_event(const ReplicationStatus& e);
  void on_event(const DataDropped& e);
  template <class Kind>
  void on_event(const Kind& e);
  void review();

  // messages.cc
  void on_event(const MessageReceived& e);
  const Node* find_peer(const NodeId& id) const;
  void on_header(const Node& sender, const bus::Header& h);
  void on_heartbeat(const MessageReceived& e);
  void on_heartbeat_of_peer(const Node& sender, const MessageReceived& e);
  void on_extensions(const Node& sender, const bus::Extensions& x);
  void on_entries(const Node* sender, const std::vector<bus::Gossip>& entries);
  void on_body(const Node& sender, const bus::Message& m);
  void on_claim_message(const Node& sender, const bus::Message& m);
  void on_health_note(const Node& sender, const HealthNote& note);

  // requests.cc
  void on_event(const ClientRequest& e);
  OrRefusal<void> check_request(const Request& r) const;

  ViewBuilder views_;
  Instant reminded_at_{};
};

}  // namespace guccho::cluster
