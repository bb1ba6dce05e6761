// What a coordinator remembers of each owner's last grant. That is enough for a commit in two rounds.
#pragma once

#include <cstdint>
#include <map>

#include "node/base/clock_skew.h"
#include "node/base/time.h"
#include "node/base/types.h"

namespace guccho::locks {

// Synchronised clocks differ by less. They keep one time for all owners.
inline constexpr Millis kIgnoredSkew{20};
// A step without an earlier grant may have been under way for so long.
inline constexpr Millis kOldestStep{1000};

// How far the owner's clock is ahead. It read `theirs` between `asked` and `now`.
constexpr Millis skew_of(UnixMillis theirs, UnixMillis asked, UnixMillis now) {
  return std::chrono::abs(proven_skew(theirs, asked, now)) > kIgnoredSkew ? theirs - now : Millis(0);
}

// Whether an owner may run such a step at the time that the step names. The coordinator's skew may be out of date.
constexpr bool is_timely(UnixMillis named, UnixMillis now) {
  return named <= now + kIgnoredSkew && named >= now - kOldestStep;
}

struct KnownOwner {
  // Other owners must not prepare for a decider that has stopped. So one that was silent for longer gets a probe.
  static constexpr Millis kLongestSilence{10};

  uint64_t lineage = 0;
  uint64_t permit = 0;  // see Participant; 0: the owner has given none
  Millis clock_skew{0};
  Instant answered_at{};

  bool needs_probe(Instant now) const { return now - answered_at > kLongestSilence; }
};

class KnownOwners {
 public:
  KnownOwner& operator[](const NodeId& node) { return owners_[node]; }
  template <class IsGone>
  void forget_if(const IsGone& is_gone) {
    std::erase_if(owners_, [&is_gone](const auto& entry) { return is_gone(entry.first); });
  }

  // A first try for so many slots was made.
  void note_try(size_t slots, bool met_conflict) {
    constexpr double kKept = 0.95;
    slots_ = (slots_ * kKept) + static_cast<double>(slots);
    conflicts_ = (conflicts_ * kKept) + (met_conflict ? 1 : 0);
  }
  // Two rounds take five messages for three owners, and the locked way nine. A conflict wastes about four.
  bool favours_at_once(size_t slots) const { return chance_of_conflict(slots) < 0.6; }
  // Whether to wait at one owner after the other without a try. Some tries still go, and keep the figures current.
  bool skips_try(size_t slots) { return chance_of_conflict(slots) > 0.7 && ++skips_ % 8 != 0; }

 private:
  double chance_of_conflict(size_t slots) const {
    return conflicts_ > 1 ? conflicts_ * static_cast<double>(slots) / slots_ : 0;
  }

  std::map<NodeId, KnownOwner> owners_;
  uint32_t skips_ = 0;
  double slots_ = 0;
  double conflicts_ = 0;
};

}  // namespace guccho::locks
