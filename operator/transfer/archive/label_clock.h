// The times of one chain's checkpoints. They always rise, whatever the wall clock does. Pure.
#pragma once

#include <algorithm>

#include "node/base/time.h"

namespace guccho::transfer {

class LabelClock {
 public:
  // A smaller step back only brings two checkpoints closer together.
  static constexpr Millis kTolerance{1000};

  // `last` is the chain's newest time.
  LabelClock(UnixMillis last, Instant now) : last_(last), labelled_at_(now) {}

  // After a step back, the chain's time goes on at the pace of the monotonic clock.
  UnixMillis time_at(UnixMillis wall, Instant now) const {
    const UnixMillis steady = last_ + std::chrono::duration_cast<Millis>(now - labelled_at_);
    return std::max(steady - wall > kTolerance ? steady : wall, last_ + Millis(1));
  }
  UnixMillis label(UnixMillis wall, Instant now) {
    last_ = time_at(wall, now);
    labelled_at_ = now;
    is_ahead_ = last_ - wall > kTolerance;
    return last_;
  }
  // Only a new chain can have the wall clock's times then.
  bool is_ahead() const { return is_ahead_; }

 private:
  UnixMillis last_;
  Instant labelled_at_;
  bool is_ahead_ = false;
};

}  // namespace guccho::transfer
