// How slow this node's disk is, so that elections can leave the voters' disks enough time.
//
// No step runs while the files of the previous one are written, so the gap between the two steps bounds the write.
#pragma once

#include <algorithm>
#include <optional>
#include <utility>

#include "node/base/time.h"

namespace guccho::cluster {

class DiskDelay {
 public:
  void note_save(Instant now) { saving_since_ = now; }
  void note_step(Instant now) {
    if (!saving_since_) return;
    const Millis gap = std::chrono::floor<Millis>(now - *saving_since_);
    previous_ = std::exchange(last_, std::clamp(gap - kIdleGap, Millis(0), kLongest));
    saving_since_.reset();
  }
  // Zero on a healthy disk. One long gap does not count, since the process may have been stopped.
  Millis get() const { return std::min(previous_, last_); }

 private:
  static constexpr Millis kIdleGap{100};  // between two ticks
  static constexpr Millis kLongest{2000};

  std::optional<Instant> saving_since_;
  Millis last_{0};
  Millis previous_{0};
};

}  // namespace guccho::cluster
