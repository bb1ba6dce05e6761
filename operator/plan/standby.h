// What the nodes say about being a read-only copy. Pure.
#pragma once

#include "operator/plan/plan.h"

namespace guccho::ops {

// Returns nullopt unless a primary that answers has the mark of an import.
std::optional<StandbyStatus> standby_of(const Observed& observed);

// True if all nodes have started since an import last wrote, so that none can be running.
bool is_abandoned_copy(const Observed& observed);

}  // namespace guccho::ops
