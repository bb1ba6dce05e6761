// Says why a pod's claim gets no volume. The scheduler says only that the claim is unbound.
#pragma once

#include "operator/backend/kubernetes/upkeep/upkeep.h"

namespace guccho::ops::kubernetes {

// Adds a trouble for the first such claim. The cluster never falls back to memory, so the trouble names both ways out.
void name_unbound_claims(Upkeep& upkeep);

}  // namespace guccho::ops::kubernetes
