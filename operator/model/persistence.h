// What spec.persistence means for a cluster on Kubernetes whose spec leaves out the mode or the size. Pure.
#pragma once

#include <cstdint>
#include <optional>

#include "operator/model/redis_cluster.h"

namespace guccho::ops {

// What the world knows for that choice.
struct PersistenceFacts {
  // The values in force so far. Nothing: the cluster is new.
  std::optional<PersistenceInForce> before;
  uint64_t memory_limit = 0;     // of a node, in bytes; 0: none
  uint64_t retained_volume = 0;  // the largest volume that a new cluster may start from, in bytes
};

// Sets status.persistence, and fills the spec's mode and size from it:
//   - A cluster keeps its mode when the spec names none. A new cluster gets `log`, and so does a first size.
//   - A cluster that is new, or whose mode changes from `none`, gets a chosen size. A chosen size only grows.
//   - A cluster that has run without volumes gets none by any other way.
void choose_persistence(RedisCluster& cluster, const PersistenceFacts& facts);

}  // namespace guccho::ops
