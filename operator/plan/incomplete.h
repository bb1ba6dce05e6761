// What the planner makes of the reasons why nodes are incomplete.
#pragma once

#include <optional>

#include "operator/plan/picture.h"

namespace guccho::ops {

// Why a hand-over that can wait does so: this replica is working off a reason that its primary lacks. A reason without
// progress causes no wait, since a restart or a resize may be what ends it.
std::optional<std::string> catching_up(const Picture& picture, const Member& replica);
// The same for the first such replica.
std::optional<Hold> any_catching_up(const Picture& picture);

// The first reason that no work is ending.
std::optional<Hold> stalled_reason(const Picture& picture);
// That reason, or else the first one that has lasted.
std::optional<Hold> lasting_reason(const Picture& picture);

}  // namespace guccho::ops
