// Which member of a shard must be replaced, and why.
#pragma once

#include <optional>
#include <string>

#include "operator/plan/behaviours.h"

namespace guccho::ops {

struct DueReplacement {
  const Member* member = nullptr;
  Replacement::Why why = Replacement::Why::kAsked;

  // The shard lacks a copy or is about to, so the replacement waits for no other change.
  bool is_urgent() const { return !member->answers() || why == Replacement::Why::kDrain; }
};

// Returns the member of this shard that is next: a silent one, then a replica, then the primary. A running member with
// the last copy of something is left out, and the draft says so.
std::optional<DueReplacement> next_to_replace(const Picture& picture, int shard, Draft& draft);

// Whether this member's pod has been unable to run for spec.placement.replaceAfterSeconds.
bool is_stranded(const Picture& picture, const Member& member);
// Tells of the first pod that will be replaced unless it runs again.
std::optional<Hold> coming_replacement(const Picture& picture);

// "shop-0-1 is replaced, since its Node is cordoned".
std::string describe(const Picture& picture, const Replacement& replacement);
// The command that orders the replacement of this member.
std::string replace_command(const Picture& picture, const Member& member);

}  // namespace guccho::ops
