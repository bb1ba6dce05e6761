// Detects a primary whose process is suspended so often that it cannot serve for most of the time.
//
// The meter keeps a debt. The debt grows while the process is suspended, and afterwards while the primary is fenced
// (holds its replies back). The debt shrinks while the primary serves.
#pragma once

#include <algorithm>

#include "node/base/time.h"

namespace guccho::cluster {

class StallMeter {
 public:
  // Called when the process resumes after a suspension of `duration`. The node is then fenced until note_serving().
  void note_absence(Instant now, Millis duration, Millis node_timeout) {
    const Micros before = std::max<Micros>(now - duration - changed_at_, Micros(0));
    debt_ += is_fenced_ ? std::min<Micros>(before, node_timeout) : -std::min(before, debt_);
    absences_ = debt_ == Micros(0) ? 1 : absences_ + 1;
    debt_ = std::min<Micros>(debt_ + std::min(duration, node_timeout), kMostDebt * node_timeout);
    changed_at_ = now;
    is_fenced_ = true;
  }
  void note_serving(Instant now, Millis node_timeout) {
    debt_ += std::min<Micros>(now - changed_at_, node_timeout);
    changed_at_ = now;
    is_fenced_ = false;
  }
  // True if repeated suspensions have built up too much debt. One suspension is never enough, however long it was.
  bool is_excessive(Millis node_timeout) const { return absences_ > 1 && debt_ >= kExcessiveDebt * node_timeout; }

 private:
  // Both limits are in node timeouts.
  static constexpr int kExcessiveDebt = 2;
  static constexpr int kMostDebt = 4;

  Micros debt_{0};
  int absences_ = 0;  // since the debt was last zero
  Instant changed_at_{};
  bool is_fenced_ = false;
};

}  // namespace guccho::cluster
