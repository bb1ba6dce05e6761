// Opens and closes the links to peers, and removes a peer.
#pragma once

#include <optional>

#include "node/cluster/config.h"
#include "node/cluster/messages/heartbeat.h"
#include "node/cluster/peers/failure.h"
#include "node/cluster/queries/bus_timing.h"
#include "node/cluster/state/failure_detector.h"
#include "node/cluster/state/membership.h"
#include "node/cluster/state/move_state.h"
#include "node/cluster/state/node.h"
#include "node/cluster/state/slot_owners.h"
#include "node/cluster/state/step_context.h"

namespace guccho::cluster {

struct LinksUses {
  const Config& config_;
  StepContext& step_;
  Membership& nodes_;
  Node* const self_;
  SlotOwners& slots_;
  FailureDetector& failures_;
  MoveState& moves_;
  const BusTiming& timing_;
  Heartbeats& heartbeats_;
  Suspicions& suspicions_;
};

class Links : private LinksUses {
 public:
  explicit Links(const LinksUses& uses) : LinksUses(uses) {}

  void open_link(Node& node);
  // When a node that does not answer may be looked for by its host name; nothing: it has none, or it answers.
  std::optional<Instant> name_due(const Node& n) const;
  void on_event(const LinkEstablished& e);
  void on_event(const LinkFailed& e);
  void on_event(const LinkLost& e);
  void maintain_link(Node& n);
  void close_link(Node& node);
  // Forgets the node: its slots become unassigned, its links are closed, its replicas lose their primary.
  void remove_node(Node& node);
  void rename_node(Node& node, const NodeId& id);

 private:
  bool stuck(const Node& n) const;
  void open_link(Node& node, OpenLink where);
};

}  // namespace guccho::cluster
