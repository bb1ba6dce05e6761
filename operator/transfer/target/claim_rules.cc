// Every shard must allow the claim.
#include "operator/transfer/target/claim_rules.h"

#include <fmt/format.h>

#include <algorithm>

namespace guccho::transfer {

Status check_claim(const std::vector<Shard>& shards, const Claimant& claimant) {
  const bool is_first = claimant.runs.empty();
  if (is_first && claimant.replaces) return {};
  const bool has_ours = std::ranges::any_of(shards, [&](const Shard& shard) { return claimant.is_ours(shard.mark); });
  uint64_t keys = 0;
  for (const Shard& shard : shards) keys += shard.keys;
  for (const Shard& shard : shards) {
    const IntakeMark& mark = shard.mark;
    const bool awaits = shard.number("awaits") == 1;
    const bool is_released = mark.state == IntakeMark::State::kComplete && mark.run == 0;
    if (!is_first && (is_released || (!has_ours && !awaits)))
      return fail("the cluster has taken over, or it has lost all its data");
    if (!is_first && mark.is_set() && !claimant.runs.contains(mark.run))
      return fail("another program fills the cluster now");
    if (is_first && mark.is_set() && !claimant.is_ours(mark)) {
      if (!mark.is_partial()) return fail("the cluster is a copy of another source. --replace deletes that copy");
      // An import marks a shard long before it deletes, and refills only some slots of a shard.
      if (mark.state == IntakeMark::State::kCopying && shard.keys != 0)
        return fail(
            fmt::format("an unfinished import of another source has left {} keys. --replace deletes them", keys));
    }
    // Beside our own marks, the keys of a shard without one came with slots that moved there.
    if (!mark.is_set() && shard.keys != 0 && !(has_ours && (!is_first || awaits)))
      return fail(fmt::format("the cluster has {} keys. --replace deletes them", keys));
  }
  return {};
}

}  // namespace guccho::transfer
