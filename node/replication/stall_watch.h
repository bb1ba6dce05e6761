// Measures how long a replica has applied none of the writes that wait for it.
#pragma once

#include <algorithm>
#include <cstdint>
#include <utility>

#include "node/base/time.h"

namespace guccho::replication {

class StallWatch {
 public:
  // Returns the time without progress. A pause of the whole process counts only as one short turn.
  Micros measure(Instant now, int64_t applied, bool has_waiting_writes) {
    constexpr Micros kLongestTurn = Millis(250);
    const Micros passed = std::min<Micros>(now - std::exchange(measured_at_, now), kLongestTurn);
    const bool has_progress = std::exchange(applied_, applied) != applied;
    const bool had_waiting_writes = std::exchange(has_waiting_writes_, has_waiting_writes);
    stalled_for_ = has_waiting_writes && had_waiting_writes && !has_progress ? stalled_for_ + passed : Micros(0);
    return stalled_for_;
  }

 private:
  Instant measured_at_{};
  int64_t applied_ = 0;
  bool has_waiting_writes_ = false;
  Micros stalled_for_{0};
};

}  // namespace guccho::replication
