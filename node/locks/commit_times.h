// When each slot of an owner last changed by a transaction over several primaries. Any thread.
//
// A read without locks sees half of a transaction only if it passes one owner before the lock, and another one after
// the commit. All locks precede all commits, so that commit is younger than the read. Only durations are compared, so
// the nodes' clocks need not agree.
#pragma once

#include <algorithm>
#include <array>
#include <optional>
#include <span>

#include "node/base/relaxed.h"
#include "node/base/time.h"
#include "node/slots/slots.h"

namespace guccho::locks {

class CommitTimes {
 public:
  // An owner does not tell of older commits.
  static constexpr Micros kOldestTold = std::chrono::seconds(10);

  // Before the lock ends.
  void note_commit(std::span<const Slot> slots, Instant now) {
    for (const Slot slot : slots) of_slot_[slot.value].set(now);
    latest_.set(now);
  }
  // The former owner of new slots may have committed just now.
  void note_new_slots(Instant now) {
    of_all_.set(now);
    latest_.set(now);
  }

  // The age of the youngest commit in the slots of these keys. Returns nullopt beyond kOldestTold.
  std::optional<Micros> age_for(std::span<const std::string_view> keys, Instant now) const {
    if (now - latest_.get() > kOldestTold) return std::nullopt;
    Instant youngest = of_all_.get();
    for (const std::string_view key : keys) youngest = std::max(youngest, of_slot_[key_slot(key).value].get());
    return now - youngest > kOldestTold ? std::nullopt : std::optional(std::chrono::floor<Micros>(now - youngest));
  }

  // Whether a commit of that age precedes a read that took so long. The margin is for clocks that are being slewed.
  static bool precedes_read(std::optional<Micros> age, Micros duration) {
    return age.value_or(kOldestTold) > duration + duration / 4;
  }

 private:
  Relaxed<Instant> latest_;
  Relaxed<Instant> of_all_;
  std::array<Relaxed<Instant>, kSlotCount> of_slot_;
};

}  // namespace guccho::locks
