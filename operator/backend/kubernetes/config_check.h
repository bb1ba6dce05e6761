// Judges the directives that pods start with by the node's own table, before any pod does. Pure.
#pragma once

#include <optional>
#include <string>

#include "operator/model/redis_cluster.h"

namespace guccho::ops::kubernetes {

struct ConfigProblem {
  std::string message;  // names the directive
  bool certain = true;  // false: the nodes are newer than the operator, and may take the configuration
};

std::optional<ConfigProblem> config_problem(const RedisCluster& cluster);

}  // namespace guccho::ops::kubernetes
