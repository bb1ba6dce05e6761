// Invariants that guard data. Release builds check them too.
#pragma once

#include <stdexcept>
#include <string>

namespace guccho::cluster {

// A real node does not catch this exception, so the process ends before any effect of the current step is performed.
// The simulator catches and reports it.
struct BrokenInvariant : std::logic_error {
  using std::logic_error::logic_error;
};

inline void require(bool holds, const char* invariant) {
  if (!holds) throw BrokenInvariant(std::string("the cluster core broke an invariant: ") + invariant);
}

}  // namespace guccho::cluster
