// The StatefulSet of each shard. Pods restart only when they are deleted, so no write here restarts one.
#pragma once

#include <optional>
#include <string>

#include "operator/backend/kubernetes/upkeep/upkeep.h"

namespace guccho::ops::kubernetes {

// Adopts orphans, puts edits back, and makes a StatefulSet for pods that lost theirs. It leaves the size to the
// planner.
void keep_stateful_sets(Upkeep& upkeep);

// A StatefulSet as it is to be stored: a new one, or `present` with this revision. A new one may take over `pod`.
// Nothing: the pass has failed.
std::optional<json> render_set(Upkeep& upkeep, const RedisCluster& source, int shard, int size,
                               const std::string& revision, const json* present, const json* pod = nullptr);

}  // namespace guccho::ops::kubernetes
