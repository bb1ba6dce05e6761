// spec.deletionProtection: the owner references of a cluster's objects, and whether a policy refuses its deletion.
#pragma once

#include "operator/backend/kubernetes/upkeep/upkeep.h"

namespace guccho::ops::kubernetes {

void keep_protection(Upkeep& upkeep);

}  // namespace guccho::ops::kubernetes
