// `kubectl guccho backup` and `restore`. Jobs do the work, so the store's credentials stay in the cluster.
#pragma once

#include "operator/app/kubectl.h"
#include "operator/app/options.h"
#include "operator/model/redis_cluster.h"

namespace guccho::ops::app {

// Returns the exit status.
int run_recovery(const Kubectl& kubectl, const RedisCluster& cluster, const Plugin& command);
int run_with_store(const Kubectl& kubectl, const RedisCluster& cluster, const Plugin& command);
// Lists, verifies or prunes the backups of the cluster that --from-cluster or the name stands for.
int run_without_cluster(const Kubectl& kubectl, Plugin command);

}  // namespace guccho::ops::app
