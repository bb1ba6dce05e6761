// Questions that need only the entries of one or two nodes.
#pragma once

#include <cstdint>

#include "node/cluster/common/node.h"
#include "node/cluster/events.h"

namespace guccho::cluster {

// Whether a copy has the root that the primary's shard should have (roots.cc).
enum class Origin : uint8_t { kShard, kForeign, kUnknown };

inline Origin origin_of(const TimelineHistory& copy, const Node& primary) {
  if (copy.root == TimelineName() || primary.root.name == TimelineName()) return Origin::kUnknown;
  return copy.root == primary.root.name ? Origin::kShard : Origin::kForeign;
}

}  // namespace guccho::cluster
