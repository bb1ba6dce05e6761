// Values that pass the schema, and that no node may get.
#pragma once

#include <string>

#include "operator/model/redis_cluster.h"

namespace guccho::ops {

// Names the first such field and the reason. Returns an empty text if there is none.
std::string refused_field(const RedisCluster& cluster);

}  // namespace guccho::ops
