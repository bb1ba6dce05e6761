// The keys that a primary holds in slots of other nodes, and the proof that it may delete them.
#pragma once

#include "node/cluster/effects.h"
#include "node/cluster/persisted.h"
#include "node/cluster/queries/copy.h"
#include "node/cluster/state/local_data.h"
#include "node/cluster/state/move_state.h"
#include "node/cluster/state/node.h"
#include "node/cluster/state/save_requests.h"
#include "node/cluster/state/slot_owners.h"
#include "node/cluster/state/step_context.h"

namespace guccho::cluster {

struct LeftoversUses {
  StepContext& step_;
  SaveRequests& saves_;
  Node* const self_;
  const SlotOwners& slots_;
  OwnRecords& own_;
  const LocalData& data_;
  MoveState& moves_;
  const Copies& copies_;
};

class Leftovers : private LeftoversUses {
 public:
  explicit Leftovers(const LeftoversUses& uses) : LeftoversUses(uses) {}

  // The owner of these slots has their keys, since a move has committed or was given up.
  void note_ended_move(const SlotSet& slots);
  void withdraw_proof(const SlotSet& slots);
  // The slots must belong to other nodes. The runtime sets the keys aside where there is no proof.
  void drop_keys(const SlotSet& foreign);
  // Those of the slots that another node owns, and that are not moving here.
  SlotSet foreign_among(const SlotSet& slots) const;
  // Those of the slots that hold keys without a proof.
  SlotSet unproven_among(SlotSet slots) const;

  void on_event(const DatasetLoaded& e);
  // Before the first event, and after each one.
  void withdraw_stale_proofs();
  void review();

 private:
  void drop_later(const SlotSet& slots);
};

}  // namespace guccho::cluster
