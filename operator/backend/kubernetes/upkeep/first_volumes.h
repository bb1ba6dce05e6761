// Stands in for the StatefulSet's controller while a shard gets its first volumes.
#pragma once

#include "operator/backend/kubernetes/upkeep/upkeep.h"

namespace guccho::ops::kubernetes {

// The controller tries to add the claim to each pod that lacks it. The API server refuses that, and the controller then
// neither makes nor removes a pod with a higher ordinal. This function does.
void keep_pods_behind_claimless_ones(Upkeep& upkeep);

}  // namespace guccho::ops::kubernetes
