// The target's side of a move.
#pragma once

#include "node/cluster/messages/heartbeat.h"
#include "node/cluster/messages/messenger.h"
#include "node/cluster/persisted.h"
#include "node/cluster/queries/bus_timing.h"
#include "node/cluster/queries/shards.h"
#include "node/cluster/quorum/acceptor.h"
#include "node/cluster/quorum/voters.h"
#include "node/cluster/refusal.h"
#include "node/cluster/roles/leftovers.h"
#include "node/cluster/roles/role_changes.h"
#include "node/cluster/roles/shard_moves.h"
#include "node/cluster/roles/whole_slots.h"
#include "node/cluster/state/local_data.h"
#include "node/cluster/state/membership.h"
#include "node/cluster/state/move_state.h"
#include "node/cluster/state/node.h"
#include "node/cluster/state/save_requests.h"
#include "node/cluster/state/service_state.h"
#include "node/cluster/state/slot_owners.h"
#include "node/cluster/state/step_context.h"

namespace guccho::cluster {

struct ArrivalsUses {
  StepContext& step_;
  SaveRequests& saves_;
  const Membership& nodes_;
  Node* const self_;
  SlotOwners& slots_;
  OwnRecords& own_;
  const LocalData& data_;
  MoveState& moves_;
  const ManualFailover& manual_;
  const ServiceState& service_;
  Acceptor& acceptor_;
  const Voters& voters_;
  const BusTiming& timing_;
  const Shards& shards_;
  Messenger& messenger_;
  Heartbeats& heartbeats_;
  Leftovers& leftovers_;
  MoveNews& move_news_;
  RoleChanges& roles_;
  WholeSlotMoves& whole_slots_;
};

class Arrivals : private ArrivalsUses {
 public:
  explicit Arrivals(const ArrivalsUses& uses) : ArrivalsUses(uses) {}

  Answer handle(const request::ExpectSlots& r);
  Answer handle(const request::OfferClaim& r);
  Answer handle(const request::EndArrival& r);
  // A peer says that this node has a newer epoch than it knows of.
  void on_own_slots(const bus::UpdateBody& body);
  void on_arrival_query(Node& sender, const bus::Claim& claim);
  void on_source_idle(const Node& sender, const bus::Claim& claim);
  // After each event.
  void review();

 private:
  void end_arrival();
  void drop_copy();
  bus::Claim query_of() const;
  void ask_for_outcome();
  Node* later_owner(Slot slot) const;
};

}  // namespace guccho::cluster
