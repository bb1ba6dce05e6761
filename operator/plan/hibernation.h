// spec.hibernate: the way into it, the way back, and the status in between.
#pragma once

#include <optional>

#include "operator/plan/behaviours.h"

namespace guccho::ops {

// Goes on with a stop or a wake-up. Returns true while no other part may plan.
bool continue_hibernation(const Picture& picture, Draft& draft, UnixMillis now);
// After all other parts, since it waits for their steps.
void begin_hibernation(const Picture& picture, Draft& draft, UnixMillis now);

// The pods are ending or gone on purpose, so their silence is no fault.
bool is_hibernating(const Picture& picture, const Draft& draft);
// The status for that time. It has no condition Ready, since deployment tools would wait for it.
RedisClusterStatus hibernating_status(const Picture& picture, const Draft& draft, UnixMillis now);
// At other times: how far the stop or the wake-up is.
std::optional<Hold> hibernation_progress(const Draft& draft);

}  // namespace guccho::ops
