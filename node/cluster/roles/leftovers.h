// The keys that a primary holds in slots of other nodes, and the proof that it may delete them.
#pragma once

#include "node/cluster/context.h"

namespace guccho::cluster {

class Leftovers : Context {
 public:
  using Context::Context;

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
