// Stores the table of slot owners, and keeps each node's slot count and slot bitmap consistent with it.
#include "node/cluster/failures/failure_detector.h"
#include "node/cluster/links/links.h"
#include "node/cluster/ownership/slot_ownership.h"
#include "node/cluster/print.h"

namespace guccho::cluster {

void SlotOwnership::set_owner(Slot slot, const Node* node) {
  const Node* const before = std::exchange(owners_[slot.value], node);
  if (before == node) return;
  unclaimed_.erase(slot.value);
  before != nullptr ? nodes_->count_slots(*before, -1) : void(++assigned_);
  node != nullptr ? nodes_->count_slots(*node, 1) : void(--assigned_);
  for (const Node* affected : {before, node}) {
    if (affected != nullptr) cache_[*affected] = {};
  }
  changed_at_ = now();
  step_->changes.note_slot(slot, node == nullptr || node == self_ || before == self_ ? Urgency::kNow : Urgency::kSoon);
}

void SlotOwnership::restore(const PersistedData& stored) {
  for (const PersistedNode& p : stored.conf.nodes) {
    const Node* node = nodes_->find(p.id);
    p.slots.for_each([&](Slot s) { set_owner(s, node); });
    compared_in_[*node] = p.config_epoch;
  }
}

std::optional<Slot> SlotOwnership::first_not_of(const Node* node, const SlotSet& slots) const {
  std::optional<Slot> found;
  slots.for_each([&](Slot s) {
    if (!found && owner(s) != node) found = s;
  });
  return found;
}

std::shared_ptr<const SlotSet> SlotOwnership::of(const Node& node) const {
  if (!node.owns_slots()) return nullptr;
  auto& slots = cache_[node].slots;
  if (!slots) slots = std::make_shared<const SlotSet>(SlotSet::where([&](Slot slot) { return owner(slot) == &node; }));
  return slots;
}

std::shared_ptr<const SlotSet> SlotOwnership::claimed_by(const Node& node) const {
  auto slots = of(node);
  if (slots == nullptr || unclaimed_.empty()) return slots;
  auto claimed = std::make_shared<SlotSet>(*slots);
  for (const auto& [slot, note] : unclaimed_) claimed->erase(Slot(slot));
  return claimed;
}

std::string_view SlotOwnership::text_of(const Node& node) const {
  // Suppose that `node` stopped announcing a slot, and now has a greater epoch than when it last announced the slot.
  // nodes.conf stores a single epoch for all slots of a node, and does not mark unclaimed slots. After a restart,
  // `node` would seem to own the slot in the greater epoch, and the real owner's announcements could lose against that
  // entry. So the text leaves such a slot out.
  SlotSet given_up;
  for (const auto& [slot, note] : unclaimed_) {
    if (owner(Slot(slot)) == &node && note.claimed_in < node.config_epoch) given_up.insert(Slot(slot));
  }
  Cache& cache = cache_[node];
  if (!cache.is_text_valid || !given_up.empty()) {
    SlotSet slots = node.owns_slots() ? *of(node) : SlotSet();
    cache.text = print_ranges((slots -= given_up).ranges());
    cache.is_text_valid = given_up.empty();
  }
  return cache.text;
}

bool SlotOwnership::has_unclaimed_for(Micros time) const {
  return std::ranges::any_of(unclaimed_, [&](const auto& entry) { return now() - entry.second.since > time; });
}

// True if the slot's owner still announces it, and has a config epoch of `epoch` or greater. The epoch alone is not
// enough: a node may have given the slot away and got a greater epoch afterwards.
bool SlotOwnership::has_newer_owner(Slot slot, ConfigEpoch epoch) const {
  return owner(slot) != nullptr && owner(slot)->config_epoch >= epoch && !is_unclaimed(slot);
}

bool SlotOwnership::has_newer_owner(const SlotSet& slots, ConfigEpoch epoch) const {
  bool found = false;
  slots.for_each([&](Slot s) { found |= has_newer_owner(s, epoch); });
  return found;
}

bool SlotOwnership::has_silent_primary() const {
  return std::ranges::any_of(*nodes_, [&](const Node* n) {
    return n->is_peer() && n->is_primary() &&
           (!links_->is_reachable(*n) || now() - failures_->heard_at(*n) > config_.node_timeout);
  });
}

void SlotOwnership::audit() const {
  size_t counted = 0;
  for (const Node* n : *nodes_) counted += n->slot_count;
  require(counted == assigned_, "each assigned slot counts for one known node");
  require(unclaimed_.empty() || owner(Slot(unclaimed_.begin()->first)) != nullptr, "an unclaimed slot has an owner");
  require(self_->is_primary() || !self_->owns_slots(), "a replica owns no slots");
}

}  // namespace guccho::cluster
