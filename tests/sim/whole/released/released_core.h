// The cluster core of the last release, behind the interface of the present one.
#pragma once

#include "tests/sim/core.h"

namespace guccho::sim {

Result<std::unique_ptr<Core>> make_released_core(const cluster::Config& config, const Disk& disk,
                                                 const NodeId& fresh_id, Rng rng);

}  // namespace guccho::sim
