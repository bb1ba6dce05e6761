// The label guccho.io/role of a cluster's pods.
#pragma once

#include <map>
#include <vector>

#include "operator/backend/answer.h"
#include "operator/backend/kubernetes/api/reflector.h"
#include "operator/model/redis_cluster.h"

namespace guccho::ops::kubernetes {

// Carries out Backend::set_roles() on these pods.
Answer label_roles(kube::Client& client, const ObjectKey& cluster, const std::vector<kube::Object>& pods,
                   const std::map<InstanceId, Role>& roles, const CallContext& call);

}  // namespace guccho::ops::kubernetes
