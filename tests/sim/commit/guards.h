// Direct checks of the rules that no seed depends on, since they are second defences.
#pragma once

#include "tests/sim/commit/world.h"

namespace guccho::sim::commit {

// A failure breaks the invariant `guards`.
void check_guards(World& world);
// Who shares a batch, and what ends each wait in the scheduler. A failure breaks the invariant `scheduling`.
void check_scheduling(World& world);

}  // namespace guccho::sim::commit
