// Measures how slow this node's disk is, so that elections can allow enough time for the voters' writes.
//
// The core handles one event per step, and starts no step until the previous step's files are written. So the time
// between the two steps is an upper limit for the duration of the write.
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
  // Returns the delay of a write, which is zero on a healthy disk. Takes the shorter of the last two measurements,
  // since a single long one may come from a suspension of the process.
  Millis get() const { return std::min(previous_, last_); }

 private:
  static constexpr Millis kIdleGap{100};  // the usual time between two ticks, which is not the disk's fault
  static constexpr Millis kLongest{2000};

  std::optional<Instant> saving_since_;
  Millis last_{0};
  Millis previous_{0};
};

}  // namespace guccho::cluster
