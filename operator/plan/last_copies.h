// The one check for data that would end with a process or with its files. Each step of each plan passes it, so no part
// of the planner can skip it. A part also asks it early if it would otherwise prepare a step that is then withheld.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "operator/plan/behaviours.h"

namespace guccho::ops {

// What a step ends.
enum class Ends : uint8_t {
  kProcess,  // and the files of a pod without a volume
  kFiles,
};

// Returns the data that this member may have the only copy of, and that would end. The member need not answer.
std::optional<Hold> last_copy_at(const Picture& picture, const Member& member, Ends ends);

// Removes each step that would end such data from the draft, and names the reason there. After all other parts.
void keep_last_copies(const Picture& picture, Draft& draft);

// Sets NodeSummary::missed_loss in a new status.
void note_missed_losses(const RedisClusterStatus& memory, RedisClusterStatus& status);

}  // namespace guccho::ops
