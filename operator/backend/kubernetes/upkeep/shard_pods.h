// The pods of each StatefulSet: their labels and owner, and the reason why one is missing.
#pragma once

#include "operator/backend/kubernetes/upkeep/upkeep.h"

namespace guccho::ops::kubernetes {

void keep_pods(Upkeep& upkeep);

// A pod in one of this cluster's places names another resource as its owner. Until it is adopted or gone, the planner
// must not take its place for empty.
bool has_unadopted_pod(const ClusterObjects& objects, const RedisCluster& cluster);

}  // namespace guccho::ops::kubernetes
