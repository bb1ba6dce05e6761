// This is the only place in the core that orders the runtime to delete the keys of individual slots.
#include "node/cluster/leftovers/leftovers.h"

#include <fmt/core.h>

#include "node/cluster/copy/local_copy.h"
#include "node/cluster/files/state_files.h"
#include "node/cluster/invariant.h"
#include "node/cluster/moves/slot_moves.h"
#include "node/cluster/ownership/slot_ownership.h"
#include "node/cluster/recovery/recovery.h"

namespace guccho::cluster {
namespace {

constexpr Millis kSpareTime{5000};

}

SlotSet Leftovers::foreign_among(const SlotSet& slots) const {
  SlotSet foreign;
  slots.for_each([&](Slot s) {
    if (!moves_->is_coming(s) && slots_->owner(s) != nullptr && slots_->owner(s) != self_) foreign.insert(s);
  });
  return foreign;
}

SlotSet Leftovers::unproven_among(const SlotSet& slots) const {
  SlotSet unproven = foreign_among(slots);
  unproven &= copy_->non_empty();
  return unproven -= proven_;
}

// Records a *proof* for each of `slots`: a saved permission to delete the slot's keys, because a move has ended.
void Leftovers::note_ended_move(const SlotSet& slots) {
  if (slots.empty()) return;
  proven_ |= slots;
  remains_ |= slots;
  // This saves the proofs together with nodes.conf. Suppose that only the proofs were saved, and this node crashed. The
  // old nodes.conf could then list this node as the owner of slots whose keys it has permission to delete.
  files_->note_ended_move();
}

void Leftovers::withdraw_proof(const SlotSet& slots) {
  if (!proven_.intersects(slots)) return;
  remains_ -= slots;
  proven_ -= slots;
  files_->save_state_file();
  step_->changed(Urgency::kNow);
}

void Leftovers::keep_as_spare(const SlotSet& slots) {
  spare_ |= slots;
  spare_since_ = now();
}

void Leftovers::drop_later(const SlotSet& slots) {
  if (!slots.empty()) (to_drop_ ? *to_drop_ : to_drop_.emplace()) |= slots;
}

void Leftovers::drop_keys(const SlotSet& foreign) {
  foreign.for_each([&](Slot s) { require(slots_->owner(s) != self_, "a node deletes no keys of its own slots"); });
  if (!copy_->is_loaded()) return drop_later(foreign);
  SlotSet unproven = foreign;
  unproven -= proven_;
  SlotSet proven = foreign;
  proven -= unproven;
  if (!proven.empty()) step_->emit(DropKeysInSlots{.slots = proven, .proof = discard::Proof::kEndedMove});
  if (!unproven.empty()) step_->emit(DropKeysInSlots{.slots = unproven});
}

// Looks for loaded keys in slots that this node does not own. A move, a successor or an administrator may have taken
// the slots since the files were written.
void Leftovers::on_event(const DatasetLoaded& e) {
  SlotSet left = proven_;
  left &= e.non_empty;
  remains_ |= left;
  drop_later(left);
  const SlotSet unproven = self_->is_primary() ? unproven_among(e.non_empty) : SlotSet();
  if (unproven.empty()) return;
  step_->log(LogLevel::kWarning, fmt::format("The files have keys of {} slots that this node does not own. It sets "
                                             "them aside once all primaries have answered.",
                                             unproven.size()));
  keep_as_spare(unproven);
}

// Withdraws each proof (a permission to delete a slot's keys) that now covers keys which this node must keep.
void Leftovers::withdraw_stale_proofs() {
  // A replica's keys come from its primary. The proofs were about the keys that this node held before it was a replica.
  if (self_->is_replica()) return withdraw_proof(SlotSet(proven_));
  if (const auto owned = slots_->of(*self_)) withdraw_proof(*owned);
}

// Drops the *spare* keys after a wait. These are keys that this node has kept in case it gets their slots back.
void Leftovers::tick() {
  if (spare_.empty()) return;
  if (self_->is_replica()) return spare_.clear();
  // Suppose that this node has been replaced, and has not yet heard from its successor. This node will then become a
  // replica, and should keep its data whole until the sync. Any silent primary could be that successor, so the wait
  // starts again while a primary is silent.
  if (slots_->has_silent_primary()) spare_since_ = now();
  if (now() - spare_since_ >= kSpareTime + 2 * config_.node_timeout)
    drop_keys(foreign_among(std::exchange(spare_, {})));
}

// Withdraws the proofs (the permissions to delete a slot's keys) of slots that can get new keys on this node. Then
// drops the keys that drop_later() has queued.
void Leftovers::review() {
  if (step_->changes.has_topology() || (self_->is_replica() && files_->will_save_state_file())) withdraw_stale_proofs();
  if (self_->is_replica()) to_drop_.reset();
  // Wait until this node has decided to serve its data. A restarted primary may find that a replica has newer data, and
  // then becomes a replica itself. If this node had deleted keys by then, it would need a full sync.
  if (to_drop_ && recovery_->has_settled_data()) drop_keys(foreign_among(*std::exchange(to_drop_, std::nullopt)));
}

void Leftovers::audit() const {
  require(!self_->owns_slots() || !proven_.intersects(*slots_->of(*self_)),
          "no proof allows the deletion of a node's own keys");
}

}  // namespace guccho::cluster
