// How far another node's wall clock is from this one's.
#pragma once

#include <algorithm>

#include "node/base/time.h"

namespace guccho {

// Beyond this skew, a slot move is refused and the operator reports ClockSkew.
inline constexpr Millis kMostClockSkew{1000};

// The other node read `theirs` between `asked` and `answered`. Returns the least skew that explains this, so a slow
// answer never looks like a wrong clock. A positive result means that the other clock is ahead.
constexpr Millis proven_skew(UnixMillis theirs, UnixMillis asked, UnixMillis answered) {
  return theirs - std::clamp(theirs, std::min(asked, answered), answered);
}

}  // namespace guccho
