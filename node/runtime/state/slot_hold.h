// The slots whose commands wait while a move changes their owner. One thread sets them, and all workers read them.
#pragma once

#include <array>
#include <atomic>

#include "node/base/time.h"
#include "node/migration/leaving_keys.h"
#include "node/slots/slots.h"

namespace guccho::runtime {

class SlotHold {
 public:
  // False nearly always.
  bool is_on() const { return until_.load(std::memory_order_acquire) != UnixMillis(); }
  bool holds(UnixMillis now, bool writes) const {
    return now < until_.load(std::memory_order_acquire) &&
           (writes || kind_.load() != migration::HoldKind::kWritesAtSource);
  }
  bool is_at_source() const { return kind_.load() != migration::HoldKind::kAtTarget; }
  bool contains(Slot slot) const { return slots_[slot.value].load(std::memory_order_relaxed); }

  void begin(const SlotSet& slots, migration::HoldKind kind, UnixMillis until) {
    if (slots != last_) {
      for (Slot slot; slot.value < kSlotCount; ++slot.value) {
        slots_[slot.value].store(slots.contains(slot), std::memory_order_relaxed);
      }
      last_ = slots;
    }
    kind_.store(kind);
    until_.store(until);
  }
  // False: it was not on.
  bool end() { return until_.exchange({}) != UnixMillis(); }

 private:
  std::atomic<UnixMillis> until_;
  std::atomic<migration::HoldKind> kind_{migration::HoldKind::kAtTarget};
  std::array<std::atomic<bool>, kSlotCount> slots_{};
  SlotSet last_;  // the setter's own
};

}  // namespace guccho::runtime
