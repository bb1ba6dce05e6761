// A coordinator's course to the locks of one transaction. The router performs the steps with sockets, and the simulator
// with a model of them.
//
// It tries all primaries at once, which takes one round trip. After a conflict it waits at one primary after the other,
// and holds no lock of a later one meanwhile. All coordinators have the same order, so they wait in no cycle.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "node/base/time.h"

namespace guccho::locks {

class Acquisition {
 public:
  // Other clients wait for the locks that it has, so it gives a silent primary only so long. Twice as long each time.
  static constexpr Millis kFirstPatience{250};

  enum class Answer : uint8_t {
    kGranted,
    kBusy,
    kNotNow,  // the primary is silent or paused, or has other slots now
  };
  struct Step {
    enum class Kind : uint8_t {
      kTry,    // all primaries
      kWait,   // at the primary `keeps`
      kHeld,   // the end
      kPause,  // the end: a new Acquisition follows after a moment
    };
    Kind kind = Kind::kTry;
    size_t keeps = 0;  // the locks of this primary and of later ones are given up first
    std::optional<Millis> patience = {};
  };

  // `pauses`: how many acquisitions of this transaction have ended in kPause.
  Acquisition(size_t primaries, uint32_t pauses);

  const Step& step() const { return step_; }
  // One answer for each primary that the step asked.
  void advance(std::span<const Answer> answers);

 private:
  size_t primaries_;
  Millis patience_;
  Step step_;
};

}  // namespace guccho::locks
