// The proof of an ended move stays in the state file after the keys are gone, since data files that lag may bring them
// back. It ends when the slot can get new keys here.
#include "node/cluster/roles/leftovers.h"

#include "node/cluster/copy/local_copy.h"
#include "node/cluster/files/state_files.h"
#include "node/cluster/invariant.h"
#include "node/cluster/persisted.h"
#include "node/cluster/recovery/recovery.h"
#include "node/cluster/state/move_state.h"
#include "node/cluster/state/slot_owners.h"

namespace guccho::cluster {

// The proof may reach the disk only behind a nodes.conf that has the new owner.
void Leftovers::note_ended_move(const SlotSet& slots) {
  if (slots.empty()) return;
  own_.leftovers |= slots;
  moves_.remains |= slots;
  files_->note_ended_move();
}

void Leftovers::withdraw_proof(const SlotSet& slots) {
  if (!own_.leftovers.intersects(slots)) return;
  moves_.remains -= slots;
  own_.leftovers -= slots;
  files_->save_state_file();
  step_->changed(Urgency::kNow);
}

void Leftovers::drop_later(const SlotSet& slots) {
  if (!slots.empty()) (moves_.to_drop ? *moves_.to_drop : moves_.to_drop.emplace()) |= slots;
}

void Leftovers::drop_keys(const SlotSet& foreign) {
  foreign.for_each([&](Slot s) { require(slots_.owner(s) != self_, "a node deletes no keys of its own slots"); });
  if (!copy_->is_loaded()) return drop_later(foreign);
  SlotSet unproven = foreign;
  unproven -= own_.leftovers;
  SlotSet proven = foreign;
  proven -= unproven;
  if (!proven.empty()) step_->emit(DropKeysInSlots{.slots = proven, .proof = discard::Proof::kEndedMove});
  if (!unproven.empty()) step_->emit(DropKeysInSlots{.slots = unproven});
}

SlotSet Leftovers::foreign_among(const SlotSet& slots) const {
  SlotSet foreign;
  slots.for_each([&](Slot s) {
    const bool arrives =
        moves_.importing.contains(s.value) || moves_.receiving.slots.contains(s) || own_.arrival.slots.contains(s);
    if (!arrives && slots_.owner(s) != nullptr && slots_.owner(s) != self_) foreign.insert(s);
  });
  return foreign;
}

SlotSet Leftovers::unproven_among(SlotSet slots) const {
  slots &= copy_->non_empty();
  slots -= own_.leftovers;
  return slots;
}

void Leftovers::on_event(const DatasetLoaded& e) {
  SlotSet left = own_.leftovers;
  left &= e.non_empty;
  moves_.remains |= left;
  drop_later(left);
}

// A replica's data is its primary's, of which the proofs say nothing.
void Leftovers::withdraw_stale_proofs() {
  if (self_->is_replica()) return withdraw_proof(SlotSet(own_.leftovers));
  if (const auto owned = slots_.of(*self_)) withdraw_proof(*owned);
}

// A node that hands its role over deletes nothing first, since a write would cost it a full sync.
void Leftovers::review() {
  if (step_->changes.has_topology() || (self_->is_replica() && files_->will_save_state_file())) withdraw_stale_proofs();
  if (self_->is_replica()) moves_.to_drop.reset();
  if (!moves_.to_drop || !recovery_->has_settled_data()) return;
  const SlotSet foreign = foreign_among(*moves_.to_drop);
  moves_.to_drop.reset();
  drop_keys(foreign);
}

}  // namespace guccho::cluster
