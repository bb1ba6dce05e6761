// Tells this primary's replicas of slots that move. A replica that takes over goes on from there.
#pragma once

#include <string>

#include "node/cluster/messages/heartbeat.h"
#include "node/cluster/messages/messenger.h"
#include "node/cluster/persisted.h"
#include "node/cluster/roles/leftovers.h"
#include "node/cluster/state/membership.h"
#include "node/cluster/state/move_state.h"
#include "node/cluster/state/node.h"
#include "node/cluster/state/save_requests.h"
#include "node/cluster/state/slot_owners.h"
#include "node/cluster/state/step_context.h"

namespace guccho::cluster {

struct MoveNewsUses {
  StepContext& step_;
  SaveRequests& saves_;
  const Membership& nodes_;
  Node* const self_;
  const SlotOwners& slots_;
  const OwnRecords& own_;
  MoveState& moves_;
  Messenger& messenger_;
  Heartbeats& heartbeats_;
  Leftovers& leftovers_;
};

class MoveNews : private MoveNewsUses {
 public:
  explicit MoveNews(const MoveNewsUses& uses) : MoveNewsUses(uses) {}

  void tell_moves();
  void tick();
  void on_module(const Node& sender, const bus::ModuleBody& body);
  void inherit_moves();
  // A node took another one's place, and with it the slots that move to or from it.
  void replace_in_moves(const NodeId& old, const NodeId& successor);
  // Some node asks for votes on this claim.
  void note_claim(const bus::Claim& claim);
  // Answers once our replicas know which slots are ours, or do not say so in time.
  void answer_when_known(RequestId request, std::string text);
  void settle_awaited();

 private:
  std::string print_moves() const;
  bool all_know() const;
};

}  // namespace guccho::cluster
