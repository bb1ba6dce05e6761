// Keeps the table consistent with each node's count and bitmap of slots.
#include "node/cluster/state/slot_owners.h"

namespace guccho::cluster {

void SlotOwners::set_owner(Slot slot, const Node* node) {
  const Node* before = std::exchange(owners_[slot.value], node);
  if (before == node) return;
  note_claimed(slot);
  before != nullptr ? nodes_.count_slots(*before, -1) : void(++assigned_);
  node != nullptr ? nodes_.count_slots(*node, 1) : void(--assigned_);
  bool is_urgent = node == nullptr;
  for (const Node* affected : {before, node}) {
    if (affected == nullptr) continue;
    affected->slots_stale = affected->slot_text_stale = true;
    is_urgent |= affected->has(bus::kFlagMyself);
  }
  changed_at_ = now_;
  changes_.note_slot(slot, is_urgent ? Urgency::kNow : Urgency::kSoon);
}

void SlotOwners::unassign_all(const Node& node) {
  for (Slot slot; slot.value < kSlotCount && node.owns_slots(); ++slot.value) {
    if (owner(slot) == &node) unassign(slot);
  }
}

bool SlotOwners::owns_all(const Node& node, const SlotSet& slots) const {
  bool all = true;
  slots.for_each([&](Slot slot) { all &= owner(slot) == &node; });
  return all;
}

std::shared_ptr<const SlotSet> SlotOwners::of(const Node& node) const {
  if (std::exchange(node.slots_stale, false)) {
    const auto is_owned = [&](Slot slot) { return owner(slot) == &node; };
    node.slots = node.owns_slots() ? std::make_shared<SlotSet>(SlotSet::where(is_owned)) : nullptr;
  }
  return node.slots;
}

std::shared_ptr<const SlotSet> SlotOwners::claimed_by(const Node& node) const {
  auto slots = of(node);
  if (slots == nullptr || unclaimed_.empty()) return slots;
  auto claimed = std::make_shared<SlotSet>(*slots);
  for (const auto& [slot, note] : unclaimed_) claimed->erase(Slot(slot));
  return claimed;
}

void SlotOwners::note_claimed(const Node& node, const SlotSet& slots) {
  std::erase_if(unclaimed_,
                [&](const auto& entry) { return owners_[entry.first] == &node && slots.contains(Slot(entry.first)); });
}

}  // namespace guccho::cluster
