// A pod that is created as a dry run: admission looks at it as at a real one, and nothing is stored. The API server
// takes a StatefulSet whose pods the namespace forbids, and they would be missed only once their predecessors are gone.
#include "operator/backend/kubernetes/template_check.h"

#include "operator/backend/kubernetes/naming.h"

namespace guccho::ops::kubernetes {

std::optional<std::string> refusal_of_pods(kube::Client& client, const nlohmann::json& stateful_set,
                                           const CallContext& call) {
  const ObjectKey key = kube::key_of(stateful_set);
  nlohmann::json pod = stateful_set.at("spec").at("template");
  pod["apiVersion"] = kube::kPods.api_version();
  pod["kind"] = kube::kPods.kind;
  pod["metadata"]["namespace"] = key.namespace_name;
  pod["metadata"]["name"] = key.name + "-dry-run";
  // As the StatefulSet's controller does.
  for (const auto& claim : stateful_set.at("spec").value("volumeClaimTemplates", nlohmann::json::array())) {
    const auto& name = claim.at("metadata").at("name");
    pod["spec"]["volumes"].push_back({{"name", name}, {"persistentVolumeClaim", {{"claimName", name}}}});
  }
  const auto reply = client.call({.method = kube::Method::kPost,
                                  .path = kube::kPods.path(key.namespace_name),
                                  .query = {{"dryRun", "All"}, {"fieldValidation", "Strict"}},
                                  .body = std::move(pod)},
                                 call);
  return reply || !refuses_pod(reply.error()) ? std::nullopt : std::optional(reply.error().text);
}

bool refuses_pod(const kube::ApiError& error) {
  const auto says = [&](std::string_view text) { return error.text.find(text) != std::string::npos; };
  // A webhook may not know dry runs.
  if (error.kind == kube::Failure::kInvalid) return !says("dry run");
  // With its name in quotes it is this pod that is forbidden; without, the operator may not ask. The predecessor of a
  // pod leaves room in a quota for it.
  return error.kind == kube::Failure::kForbidden && says("\" is forbidden: ") && !says("exceeded quota");
}

}  // namespace guccho::ops::kubernetes
