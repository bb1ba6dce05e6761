// Tells this primary's replicas of slots that move, and deletes the keys that a move has left.
#pragma once

#include <string>

#include "node/cluster/messages/heartbeat.h"
#include "node/cluster/messages/messenger.h"
#include "node/cluster/persisted.h"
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
  // The slots must belong to other nodes.
  void drop_keys(const SlotSet& foreign, bool may_be_last_copy = false);
  // Answers once our replicas know which slots are ours, or do not say so in time.
  void answer_when_known(RequestId request, std::string text);
  void settle_awaited();

 private:
  std::string print_moves() const;
  bool all_know() const;
};

}  // namespace guccho::cluster
