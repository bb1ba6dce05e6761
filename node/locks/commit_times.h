// When each slot of an owner last changed. Any thread.
//
// Reads that ask several owners at once see one moment if none of their slots has changed since they were sent. The
// lock of a transaction keeps reads off its slots, and all its locks precede all its commits. So a read that has passed
// one owner before the lock meets a young commit at the others. Only durations are compared, so the nodes' clocks need
// not agree.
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
  // The time of any slot's last write is noted so far ahead. The workers then mostly read that word.
  static constexpr Micros kLead{20};

  // Before any read can see the write.
  void note_write(Slot slot, Instant now) {
    of_slot_[slot.value].set(now);
    if (of_any_.get() < now) of_any_.raise_to(now + kLead);
  }
  // Before the lock ends.
  void note_commit(std::span<const Slot> slots, Instant now) {
    for (const Slot slot : slots) note_write(slot, now);
  }
  // The former owner of new slots may have changed them just now. So may a command without keys.
  void note_new_slots(Instant now) { of_all_.set(now); }

  // The age of the slot's youngest write, and kOldestTold at most.
  Micros age_of(Slot slot, Instant now) const { return age_since(of_slot_[slot.value].get(), now); }
  // The same for the slots of these keys. Returns nullopt from kOldestTold on.
  std::optional<Micros> age_for(std::span<const std::string_view> keys, Instant now) const {
    Micros age = kOldestTold;
    for (const std::string_view key : keys) age = std::min(age, age_of(key_slot(key), now));
    return age < kOldestTold ? std::optional(age) : std::nullopt;
  }
  // The same for all slots. It may be too young by kLead.
  std::optional<Micros> age_of_all(Instant now) const {
    const Micros age = age_since(of_any_.get(), now);
    return age < kOldestTold ? std::optional(age) : std::nullopt;
  }

  // Whether a write of that age precedes a read that took so long. The margin is for clocks that are being slewed.
  static bool precedes_read(std::optional<Micros> age, Micros duration) {
    return age.value_or(kOldestTold) > duration + duration / 4;
  }
  // The same rule as a time of the reader's clock, which has got the age at `received`.
  static Instant unchanged_since(Micros age, Instant received) { return received - (age * 4 / 5); }

 private:
  Micros age_since(Instant write, Instant now) const {
    return std::clamp(std::chrono::floor<Micros>(now - std::max(of_all_.get(), write)), Micros(0), kOldestTold);
  }

  Relaxed<Instant> of_any_;
  Relaxed<Instant> of_all_;
  std::array<Relaxed<Instant>, kSlotCount> of_slot_;
};

}  // namespace guccho::locks
