// The owner of each slot, as this node knows it. The rules that change an owner are in ownership.cc.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <memory>

#include "node/cluster/common/node.h"
#include "node/cluster/common/node_table.h"
#include "node/cluster/common/view_changes.h"

namespace guccho::cluster {

class SlotOwners {
 public:
  // A slot is unclaimed when its owner leaves it out of its own heartbeats.
  struct Unclaimed {
    Instant since;
    ConfigEpoch claimed_in;  // the owner's later epochs do not count for the slot
  };

  // `now` is the time of the current step.
  SlotOwners(const Instant& now, ViewChanges& changes, NodeTable& nodes)
      : now_(now), changes_(changes), nodes_(nodes) {}

  const Node* owner(Slot slot) const { return owners_[slot.value]; }
  uint16_t assigned() const { return assigned_; }
  bool owns_all(const Node& node, const SlotSet& slots) const;
  // Returns null for a node without slots.
  std::shared_ptr<const SlotSet> of(const Node& node) const;
  // The same without the unclaimed slots, which nobody may claim in the node's name.
  std::shared_ptr<const SlotSet> claimed_by(const Node& node) const;
  // The time of the last change of an owner, or of this node's start.
  Instant changed_at() const { return changed_at_; }

  void note_start() { changed_at_ = now_; }
  void assign(Slot slot, const Node& node) { set_owner(slot, &node); }
  void unassign(Slot slot) { set_owner(slot, nullptr); }
  void unassign_all(const Node& node);

  const std::map<uint16_t, Unclaimed>& unclaimed() const { return unclaimed_; }
  bool is_unclaimed(Slot slot) const { return unclaimed_.contains(slot.value); }
  // Returns false if the slot was unclaimed already.
  bool note_unclaimed(Slot slot, const Unclaimed& note) { return unclaimed_.emplace(slot.value, note).second; }
  void note_claimed(Slot slot) { unclaimed_.erase(slot.value); }
  void note_claimed(const Node& node, const SlotSet& slots);

 private:
  void set_owner(Slot slot, const Node* node);

  const Instant& now_;
  ViewChanges& changes_;
  NodeTable& nodes_;
  std::array<const Node*, kSlotCount> owners_{};
  uint16_t assigned_ = 0;
  Instant changed_at_{};
  std::map<uint16_t, Unclaimed> unclaimed_;
};

}  // namespace guccho::cluster
