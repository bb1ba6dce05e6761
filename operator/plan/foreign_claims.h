// A claim is named after its place, so a pod would mount the claim that an earlier cluster of the same name has left.
// Only a cluster that starts may do that. A cluster that has its own keys would get other ones.
#pragma once

#include <optional>
#include <vector>

#include "operator/plan/behaviours.h"

namespace guccho::ops {

// Whether no pod may start in this place. If so, the draft names the claim.
bool is_claim_in_the_way(const Picture& picture, InstanceId place, Draft& draft);

// Removes each step that would make such a place from the draft. After all other parts.
void keep_foreign_claims_unused(const Picture& picture, Draft& draft);

// The condition ForeignVolume.
std::optional<Hold> claims_in_the_way(const Picture& picture, const Draft& draft);
// The event for the pods that this plan starts on retained claims.
std::optional<News> start_from_retained_claims(const Picture& picture, const Draft& draft);

}  // namespace guccho::ops
