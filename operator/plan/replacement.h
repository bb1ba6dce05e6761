// The one way to replace a member of a shard, with its pod and its volume. docs/internals/replacement.md has the
// design.
//
// The status has only the member and the reason. Each plan finds the state in what it observes:
//
//   the successor has no whole copy         ensure_places() starts it, and the replacement waits
//   the member is the primary               it hands its role over
//   the member is a replica, or has ended   its pod and its volume are released, and its place starts again
//   the place has no whole copy yet         the successor stays
//   the successor is the primary            it hands its role back
//   all members have a whole copy           the replacement ends, and the successor leaves as in a scale-in
//
// Invariants:
//   - A member is released only while its successor has a whole copy, so a replacement never leaves fewer copies.
//   - A silent member is released only with proof that its process has ended.
//   - The place of a successor that owns slots is always made again (Picture::await_successors).
//
// A replacement whose reason is gone skips to its end. Each wait lasts until that happens, or until a person acts.
#pragma once

#include "operator/plan/behaviours.h"

namespace guccho::ops {

// After the rollout, since the release of a running member waits for all other steps.
void replace_members(const Picture& picture, Draft& draft);

// A synced replica or a serving primary, whose files are written.
bool has_whole_copy(const Picture& picture, const Member& member);

}  // namespace guccho::ops
