// How the operator treats all clusters of one Kubernetes.
#pragma once

#include <functional>
#include <string>

#include "node/base/time.h"
#include "operator/model/redis_cluster.h"

namespace guccho::ops::kubernetes {

struct KubernetesOptions {
  // false: spec.podTemplate may set labels and annotations only. With its spec, a resource can run any pod.
  bool allow_pod_template = true;
  std::string own_namespace = {};  // of the operator's pod; empty: it runs in none
  std::string lease = {};          // namespace/name of the operator's Lease
  // How soon the operator asks again about a trouble whose end no watch tells, such as a quota.
  Millis recheck{10'000};
  // How long a pod may be missing before the operator asks the API server for the reason.
  Millis pod_patience{2'000};
  // Null: no Jobs are run.
  std::function<TransferNews(const RedisCluster&)> transfer_news = nullptr;
  // Lets the Jobs of this cluster be run.
  std::function<void(const RedisCluster&)> admit_to_transfers = nullptr;
};

}  // namespace guccho::ops::kubernetes
