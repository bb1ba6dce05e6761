// spec.backup.archive as flags of `guccho backup --follow`. Pure.
#pragma once

#include "operator/model/redis_cluster.h"

namespace guccho::ops {

std::string archive_series(const RedisCluster& cluster);
// Those that `guccho backup prune` takes too.
std::vector<std::string> retention_flags(const RedisCluster& cluster, const ArchiveSpec& archive);
// All but those of the cluster and the store.
std::vector<std::string> archive_flags(const RedisCluster& cluster, const ArchiveSpec& archive);
// Empty if the cluster has lost nothing.
std::string name_of_last_loss(const RedisCluster& cluster);

}  // namespace guccho::ops
