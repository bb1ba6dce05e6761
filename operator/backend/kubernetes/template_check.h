// Whether the API server would make a pod of a StatefulSet: asked before a pod is deleted, and while one is missing.
#pragma once

#include <nlohmann/json.hpp>
#include <optional>
#include <string>

#include "operator/backend/answer.h"
#include "operator/backend/kubernetes/api/client.h"

namespace guccho::ops::kubernetes {

// Why it refuses a pod of this name, in its words, which name the field or the quota. Nothing: it takes the pod, or
// cannot tell now.
std::optional<std::string> refusal_of_pod(kube::Client& client, const nlohmann::json& stateful_set,
                                          const std::string& name, const CallContext& call);
// The same for that pod's claim. A quota also refuses one that exists already, so ask only about a missing one.
std::optional<std::string> refusal_of_claim(kube::Client& client, const nlohmann::json& stateful_set,
                                            const std::string& pod_name, const CallContext& call);

// True for an answer that says of the object itself that it will not be made.
bool refuses_object(const kube::ApiError& error);

bool is_quota_refusal(const std::string& refusal);
// True if the refused pod fits into the quota once `predecessor` is gone, or if the refusal does not tell.
bool fits_in_place_of(const std::string& quota_refusal, const nlohmann::json& predecessor);

}  // namespace guccho::ops::kubernetes
