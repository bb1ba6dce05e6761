// Decides what happens to the keys that a primary holds in *foreign* slots, which are slots that other nodes own.
// docs/internals/deletions.md has the design.
//
// States:    a foreign slot is *proven* if a move has shown that the slot's owner has the keys. The record of that fact
//            is the slot's *proof*.
//            To *drop* keys means to delete them if their slot is proven, and otherwise to set them aside in a file.
//            Some foreign keys are not dropped at once, because this node may own their slots again. These keys are
//            *spare*. After the wait below, they are dropped in the same way.
// Messages:  none.
// Saved:     the state file keeps a proof even after the keys are deleted, since older data files may bring the keys
//            back. A proof is withdrawn when the slot can get new keys on this node.
// Waits:     spare keys are dropped after all primaries have answered for 5 s plus two node timeouts.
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
