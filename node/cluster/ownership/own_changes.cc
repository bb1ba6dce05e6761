// Makes the changes of slot owners that start on this node. The commands have the checks and error texts of
// redis-server 7.0, except that a replica refuses ADDSLOTS.
#include <fmt/core.h>

#include "node/cluster/copy/local_copy.h"
#include "node/cluster/files/state_files.h"
#include "node/cluster/moves/slot_moves.h"
#include "node/cluster/ownership/slot_ownership.h"

namespace guccho::cluster {

// Skips the slots that the old primary had stopped announcing, because it has given those away.
void SlotOwnership::inherit_from(const Node& old_primary) {
  if (const auto slots = claimed_by(old_primary)) slots->for_each([&](Slot s) { set_owner(s, self_); });
}

void SlotOwnership::receive(const SlotSet& slots, ConfigEpoch epoch) {
  slots.for_each([&](Slot s) {
    if (!has_newer_owner(s, epoch)) set_owner(s, self_);
  });
  take_epoch(epoch);
}

// Adopts the epoch and the slots that a peer lists for this node in `told`.
void SlotOwnership::resume(const bus::UpdateBody& told) {
  receive(*told.slots, told.config_epoch);
  // Unassign each slot of this node that `told` does not list. This node gave such a slot away after its files were
  // written. Announcing the slot in the adopted epoch would take it back from its new owner.
  SlotSet::where([&](Slot s) { return owner(s) == self_ && !told.slots->contains(s); }).for_each([&](Slot s) {
    set_owner(s, nullptr);
  });
}

void SlotOwnership::take_all() {
  for (Slot slot; slot.value < kSlotCount; ++slot.value) set_owner(slot, self_);
  files_->must_save();
}

void SlotOwnership::assign_without_vote(const SlotSet& slots, const Node& node) {
  slots.for_each([&](Slot s) { set_owner(s, &node); });
}

void SlotOwnership::unassign_all(const Node& node) {
  if (const auto slots = of(node)) slots->for_each([&](Slot s) { set_owner(s, nullptr); });
}

Answer SlotOwnership::handle(const request::AddSlots& r) {
  if (const auto busy = first_not_of(nullptr, r.slots))
    return refuse(Refusal::Kind::kWrongOwner, fmt::format("ERR Slot {} is already busy", busy->value));
  // Refuse on a replica, although Redis allows it. The replica would accept writes, and its next sync would delete
  // them.
  if (self_->is_replica()) return refuse(Refusal::Kind::kWrongRole, "ERR Please use ADDSLOTS only with masters.");
  assign_without_vote(r.slots, *self_);
  moves_->on_slots_added(r.slots);
  files_->must_save();
  return "OK";
}

Answer SlotOwnership::handle(const request::DelSlots& r) {
  const SlotSet free = SlotSet::where([&](Slot s) { return r.slots.contains(s) && owner(s) == nullptr; });
  if (!free.empty())
    return refuse(Refusal::Kind::kWrongOwner,
                  fmt::format("ERR Slot {} is already unassigned", free.ranges().front().first.value));
  r.slots.for_each([&](Slot s) { set_owner(s, nullptr); });
  moves_->on_slots_removed(r.slots);
  files_->must_save();
  return "OK";
}

Answer SlotOwnership::handle(const request::FlushSlots&) {
  if (!copy_->non_empty().empty())
    return refuse(Refusal::Kind::kNotEmpty, "ERR DB must be empty to perform CLUSTER FLUSHSLOTS.");
  unassign_all(*self_);
  moves_->on_slots_removed(SlotSet::where([](Slot) { return true; }));
  files_->must_save();
  return "OK";
}

void SlotOwnership::reset() {
  for (const Node* n : *nodes_) unassign_all(*n);
  epoch_round_.reset();
}

}  // namespace guccho::cluster
