// What the fields spec.version and spec.image mean for a cluster whose spec leaves them out. Pure.
#pragma once

#include <string>

#include "node/base/version.h"
#include "operator/model/redis_cluster.h"

namespace guccho::ops {

// What an operator gives to new clusters.
struct Release {
  std::string version{release_version()};
  std::string image;  // of a node of that version; empty: this world has no images
};

// Sets status.version: from the spec where it names one; else what it was, since a newer operator must restart no node;
// else from `own`. And status.image, which nodes run whose spec names no image: it changes with the version alone.
void resolve_release(RedisCluster& cluster, const Release& own);

}  // namespace guccho::ops
