// Decides what happens to the keys that a primary holds in *foreign* slots, which are slots that other nodes own.
// docs/internals/deletions.md has the design.
//
// A *proof* is a saved permission to delete the keys of a foreign slot. A move gives the proof, by showing that the
// slot's owner has the keys. To *drop* a slot's keys is to delete the keys if the slot has a proof, and to set the keys
// aside in a file if it has no proof.
//
// States:    a foreign slot is *proven* while it has a proof. Its keys are *spare* while this node delays dropping the
//            keys, because it may get the slot back.
// Messages:  none.
// Saved:     the proofs, in the state file. A proof stays after the keys are deleted, since a restart from older data
//            files can bring the keys back. It is withdrawn when the slot can get new keys on this node.
// Waits:     spare keys are dropped once no primary has been silent for 5 s plus two node timeouts.
#pragma once

#include <optional>

#include "node/cluster/context.h"
#include "node/cluster/persisted.h"

namespace guccho::cluster {

class Leftovers : Context {
 public:
  using Context::Context;

  const SlotSet& proven() const { return proven_; }
  // Returns the slots that still hold keys here although a finished move allows their deletion.
  const SlotSet& remains() const { return remains_; }
  const SlotSet& spare() const { return spare_; }
  // Returns those of `slots` whose keys on this node may be the only copy. Such a slot belongs to another node and is
  // not moving here, and no finished move shows that its owner has the keys.
  SlotSet unproven_among(const SlotSet& slots) const;

  void note_ended_move(const SlotSet& slots);
  void note_received(const SlotSet& slots) { remains_ -= slots; }
  void withdraw_proof(const SlotSet& slots);
  void keep_as_spare(const SlotSet& slots);
  // Empties slots that this node does not own. Deletes keys that the owner is known to have, and sets the others aside.
  void drop_keys(const SlotSet& foreign);

  void restore(const PersistedData& stored) { proven_ = stored.own.leftovers; }
  void store(OwnState& state) const { state.leftovers = proven_; }
  void reset() { proven_.clear(); }
  void on_event(const DatasetLoaded& e);
  void on_event(const DatasetStatus& e) { remains_ &= e.non_empty; }
  void withdraw_stale_proofs();
  void tick();
  void review();
  void audit() const;

 private:
  SlotSet foreign_among(const SlotSet& slots) const;
  void drop_later(const SlotSet& slots);

  SlotSet proven_;
  SlotSet remains_;
  SlotSet spare_;
  Instant spare_since_{};
  std::optional<SlotSet> to_drop_;  // slots to empty once this primary knows that it has its shard's newest data
};

}  // namespace guccho::cluster
