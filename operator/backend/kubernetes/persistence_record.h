// The operator's choice of persistence stands in the status, and in the Secret of the live settings. A restored
// resource has no status, and `kubectl replace` drops annotations, but that Secret outlasts both.
#pragma once

#include <optional>
#include <string>

#include "operator/backend/kubernetes/cluster_objects.h"
#include "operator/model/persistence.h"

namespace guccho::ops::kubernetes {

// The key in that Secret. Its value has the mode, and then the size and the word "chosen" where they apply.
inline constexpr const char* kPersistenceKey = "persistence";
std::string persistence_text(const PersistenceInForce& persistence);

// For a resource whose status has no record. Nothing: the cluster is new.
std::optional<PersistenceInForce> earlier_persistence(const RedisCluster& cluster, const ClusterObjects& objects);
// In bytes.
uint64_t largest_bound_claim(const ClusterObjects& objects);

}  // namespace guccho::ops::kubernetes
