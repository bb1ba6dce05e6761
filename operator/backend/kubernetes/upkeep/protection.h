// spec.deletionProtection: the owner references of a cluster's objects, and whether a policy refuses its deletion.
#pragma once

#include "operator/backend/kubernetes/upkeep/upkeep.h"

namespace guccho::ops::kubernetes {

void keep_protection(Upkeep& upkeep);
// Whether an object has yet to get its owner reference back.
bool lacks_owners(const ClusterObjects& objects, const RedisCluster& cluster);

}  // namespace guccho::ops::kubernetes
