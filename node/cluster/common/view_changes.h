// The changes since the last published view.
#pragma once

#include <algorithm>
#include <cstdint>

#include "node/slots/slots.h"

namespace guccho::cluster {

// Says how soon a change must appear in a published view:
//   kRefresh: once the last view is Config::view_refresh old.
//   kTick:    at the first tick that is at least NodeTable::pace() after the last view.
//   kSoon:    as soon as NodeTable::pace() has passed since the last view.
//   kNow:     in this step.
enum class Urgency { kNone, kRefresh, kTick, kSoon, kNow };

class ViewChanges {
 public:
  void note(Urgency urgency) {
    urgency_ = std::max(urgency_, urgency);
    version_ += urgency >= Urgency::kTick ? 1 : 0;
  }
  // Records that the next view needs a new slot table.
  void note_topology() { topology_ = true; }
  void note_slot(Slot slot, Urgency urgency) {
    slots_.insert(slot);
    note_topology();
    note(urgency);
  }
  // Records that a node was added, removed or renamed, which shifts the positions of nodes in the view.
  void note_membership() {
    topology_ = membership_ = true;
    note(Urgency::kTick);
  }

  Urgency urgency() const { return urgency_; }
  bool has_topology() const { return topology_; }
  bool has_membership() const { return membership_; }
  const SlotSet& slots() const { return slots_; }

  // Returns a counter that grows with each change of urgency kTick or higher. The `Voters` class caches counts of the
  // nodes, and recounts when this counter has changed.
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
