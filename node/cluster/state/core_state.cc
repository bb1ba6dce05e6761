// Builds the parts from the two state files.
#include "node/cluster/state/core_state.h"

namespace guccho::cluster {

CoreState::CoreState(Config settings, const PersistedData& stored, Rng rng)
    : config(std::move(settings)), step{.rng = rng}, nodes(step, stored) {}

}  // namespace guccho::cluster
