// Finds other programs' Services and PodDisruptionBudgets that select a cluster's pods by accident.
#pragma once

#include <nlohmann/json.hpp>
#include <optional>
#include <vector>

#include "operator/backend/kubernetes/api/reflector.h"
#include "operator/model/redis_cluster.h"

namespace guccho::ops::kubernetes {

// `services` and `budgets` are those of the pod's namespace.
std::optional<Trouble> selected_by_others(const RedisCluster& cluster, const nlohmann::json& pod,
                                          const std::vector<kube::Object>& services,
                                          const std::vector<kube::Object>& budgets);

}  // namespace guccho::ops::kubernetes
