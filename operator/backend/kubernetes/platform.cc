// Looks for OpenShift's security context constraints.
#include "operator/backend/kubernetes/platform.h"

namespace guccho::ops::kubernetes {

kube::ApiResult<bool> Platform::chooses_users(const CallContext& call) {
  {
    const std::lock_guard lock(mutex_);
    if (chooses_users_) return *chooses_users_;
  }
  const auto group = client_.call({.path = "/apis/security.openshift.io"}, call);
  if (!group && group.error().kind != kube::Failure::kNotFound && group.error().kind != kube::Failure::kForbidden) {
    return std::unexpected(group.error());
  }
  const std::lock_guard lock(mutex_);
  chooses_users_ = group.has_value();
  return *chooses_users_;
}

}  // namespace guccho::ops::kubernetes
