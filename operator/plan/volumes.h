// A change of the volumes' class or size. replacement.h replaces the members that have an outdated volume.
#pragma once

#include <optional>

#include "operator/plan/behaviours.h"

namespace guccho::ops {

// Sets Draft::volumes, which the functions below read.
void judge_volumes(const Picture& picture, Draft& draft);
bool is_replacing_volumes(const Draft& draft);
// Whether a member still lacks the first volume that the spec asks for. No rollout restarts a node meanwhile.
bool awaits_first_volumes(const Picture& picture, const Draft& draft);
// Returns how far the volumes are, while they are replaced or grow.
std::optional<Hold> volume_progress(const Picture& picture, const Draft& draft);

}  // namespace guccho::ops
