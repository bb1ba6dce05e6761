// Measures whether a primary cannot serve for most of the time, because its process stands still again and again.
//
// Each absence and each fence after it adds its time to a debt, and the time of service pays that debt back.
#pragma once

#include <algorithm>

#include "node/base/time.h"

namespace guccho::cluster {

class StallMeter {
 public:
  // The process runs again after `duration`, and is fenced.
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
  // One absence is never enough, however long it was.
  bool is_excessive(Millis node_timeout) const { return absences_ > 1 && debt_ >= kExcessiveDebt * node_timeout; }

 private:
  // In node timeouts.
  static constexpr int kExcessiveDebt = 2;
  static constexpr int kMostDebt = 4;

  Micros debt_{0};
  int absences_ = 0;  // since the debt was last zero
  Instant changed_at_{};
  bool is_fenced_ = false;
};

}  // namespace guccho::cluster
