// The operator leaves a cluster untouched whose nodes run a release before kOldestRelease, or whose resource asks for
// one.
#pragma once

#include <optional>

#include "operator/plan/plan.h"

namespace guccho::ops {

// For such a cluster, returns a plan with one hold and no steps. Its status is the resource's, with the conditions
// ReleaseTooOld and Stalled. The next plan of an operator that works with the cluster makes its conditions anew.
std::optional<Plan> plan_for_old_release(const Observed& observed, const RedisCluster& cluster, UnixMillis now);

}  // namespace guccho::ops
