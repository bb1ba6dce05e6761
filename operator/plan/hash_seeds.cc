// A SCAN cursor is a position in hash order, so it means the same only on nodes with the same hash-seed.
#include <fmt/format.h>

#include "operator/plan/behaviours.h"

namespace guccho::ops {

std::optional<Hold> unequal_hash_seeds(const Picture& picture) {
  constexpr const char* kEffect = "A SCAN that spans a failover or a slot move can skip keys";
  const Member* first = nullptr;
  for (const Member& member : picture.members) {
    if (!member.answers()) continue;
    const std::string& digest = member.status->hash_seed_digest;
    if (first == nullptr) first = &member;
    if (digest == first->status->hash_seed_digest) continue;
    return Hold{"SeedsDiffer", fmt::format("{} and {} have different hash seeds. {}. If no rollout is under way, set "
                                           "hash-seed in spec.config",
                                           first->str(), member.str(), kEffect)};
  }
  return std::nullopt;
}

}  // namespace guccho::ops
