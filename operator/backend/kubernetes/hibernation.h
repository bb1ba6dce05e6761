// Scales a shard's StatefulSet to no pods, and back to its former size.
#pragma once

#include <nlohmann/json.hpp>
#include <vector>

#include "operator/backend/answer.h"
#include "operator/backend/kubernetes/api/reflector.h"

namespace guccho::ops::kubernetes {

// Both are a Conflict if the StatefulSet has changed since `set` was read.
Answer hibernate_set(kube::Client& client, const nlohmann::json& set, const std::vector<kube::Object>& pods,
                     const CallContext& call);
Answer wake_set(kube::Client& client, const nlohmann::json& set, const CallContext& call);

}  // namespace guccho::ops::kubernetes
