// Whether this Kubernetes chooses the user of a pod, as OpenShift does.
#pragma once

#include <mutex>
#include <optional>

#include "operator/backend/kubernetes/api/client.h"

namespace guccho::ops::kubernetes {

class Platform {
 public:
  explicit Platform(kube::Client& client) : client_(client) {}

  // Asks API discovery once, which needs no right.
  kube::ApiResult<bool> chooses_users(const CallContext& call);

 private:
  kube::Client& client_;
  std::mutex mutex_;
  std::optional<bool> chooses_users_;  // guarded by mutex_
};

}  // namespace guccho::ops::kubernetes
