// The defaults of spec.persistence. The CRD has none, since `kubectl replace` would apply them to existing clusters.
#include "operator/model/persistence.h"

#include <fmt/format.h>

#include <algorithm>

#include "operator/model/render.h"

namespace guccho::ops {
namespace {

constexpr uint64_t kGibibyte = uint64_t{1} << 30;
// The data may take three quarters of the limit, and its files four times the data during a rewrite.
constexpr uint64_t kVolumeBytesPerLimitByte = 3;
constexpr uint64_t kVolumeWithoutLimit = 8 * kGibibyte;

std::string chosen_size(const PersistenceFacts& facts) {
  const uint64_t needed = facts.memory_limit == 0 ? kVolumeWithoutLimit : kVolumeBytesPerLimitByte * facts.memory_limit;
  const uint64_t earlier = facts.before && facts.before->size_is_chosen ? quantity_bytes(facts.before->size) : 0;
  const uint64_t bytes = std::max({needed, facts.retained_volume, earlier});
  return fmt::format("{}Gi", (bytes + kGibibyte - 1) / kGibibyte);
}

PersistenceMode mode_for(const PersistenceSpec& spec, const std::optional<PersistenceInForce>& before) {
  if (!spec.lacks_mode) return spec.mode;
  if (!before) return PersistenceMode::kLog;
  const bool has_first_size = !spec.storage.size.empty() && before->size.empty();
  return has_first_size && before->mode == PersistenceMode::kNone ? PersistenceMode::kLog : before->mode;
}

// The spec names no size.
bool gets_chosen_size(const RedisCluster& cluster, PersistenceMode mode,
                      const std::optional<PersistenceInForce>& before) {
  const bool keeps_files = mode != PersistenceMode::kNone;
  if (!before) return keeps_files;
  const bool uses_volumes = !std::ranges::all_of(cluster.status.nodes, &std::string::empty, &NodeSummary::volume);
  if (before->size_is_chosen) return keeps_files || uses_volumes;
  // A size that kept a new cluster from starting may be removed.
  if (!before->size.empty()) return keeps_files && cluster.status.nodes.empty();
  return keeps_files && before->mode == PersistenceMode::kNone;
}

}  // namespace

void choose_persistence(RedisCluster& cluster, const PersistenceFacts& facts) {
  PersistenceSpec& spec = cluster.spec.persistence;
  PersistenceInForce chosen{.mode = mode_for(spec, facts.before), .size = spec.storage.size};
  chosen.size_is_chosen = chosen.size.empty() && gets_chosen_size(cluster, chosen.mode, facts.before);
  if (chosen.size_is_chosen) chosen.size = chosen_size(facts);
  spec.mode = chosen.mode;
  spec.lacks_mode = false;
  spec.storage.size = chosen.size;
  cluster.status.persistence = std::move(chosen);
}

}  // namespace guccho::ops
