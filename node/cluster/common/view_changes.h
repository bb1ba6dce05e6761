// The changes since the last published view.
#pragma once

#include <algorithm>
#include <cstdint>

#include "node/slots/slots.h"

namespace guccho::cluster {

// When a view must be published for a change. kSoon means at once, but no sooner than NodeTable::pace() after the last
// view.
enum class Urgency { kNone, kRefresh, kTick, kSoon, kNow };

class ViewChanges {
 public:
  void note(Urgency urgency) {
    urgency_ = std::max(urgency_, urgency);
    version_ += urgency >= Urgency::kTick ? 1 : 0;
  }
  // The next view needs a new slot table.
  void note_topology() { topology_ = true; }
  void note_slot(Slot slot, Urgency urgency) {
    slots_.insert(slot);
    note_topology();
    note(urgency);
  }
  // A node came or went, so the positions of nodes in the view change.
  void note_membership() {
    topology_ = membership_ = true;
    note(Urgency::kTick);
  }

  Urgency urgency() const { return urgency_; }
  bool has_topology() const { return topology_; }
  bool has_membership() const { return membership_; }
  const SlotSet& slots() const { return slots_; }

  // Grows with each change that can affect the Census.
  uint64_t version() const { return version_; }
  void view_built() {
    topology_ = membership_ = false;
    slots_.clear();
  }
  void view_published() { urgency_ = Urgency::kNone; }

 private:
  Urgency urgency_ = Urgency::kNow;
  uint64_t version_ = 1;
  bool topology_ = true;
  bool membership_ = true;
  SlotSet slots_;
};

}  // namespace guccho::cluster
