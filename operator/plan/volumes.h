// A change of the volumes' class or size. docs/kubernetes/volumes.md has the steps.
#pragma once

#include <optional>

#include "operator/plan/behaviours.h"

namespace guccho::ops {

// Sets Draft::volumes, which the functions below read.
void judge_volumes(const Picture& picture, Draft& draft);
// Whether the extra replica must stay in its shard.
bool volumes_need_extra_replica(const Picture& picture, const Draft& draft);
// After the rollout, since it waits for all other steps.
void replace_volumes(const Picture& picture, Draft& draft);
// Returns how far the volumes are, while they are replaced or grow.
std::optional<Hold> volume_progress(const Picture& picture, const Draft& draft);

}  // namespace guccho::ops
