// A pod that is created as a dry run: admission looks at it as at a real one, and nothing is stored. The API server
// takes a StatefulSet whose pods the namespace forbids, and they would be missed only once their predecessors are gone.
#include "operator/backend/kubernetes/template_check.h"

#include <algorithm>
#include <map>

#include "operator/backend/kubernetes/json_path.h"
#include "operator/backend/kubernetes/volumes.h"
#include "operator/model/render.h"

namespace guccho::ops::kubernetes {
namespace {

std::optional<std::string> refusal_of_dry_run(kube::Client& client, const kube::ResourceKind& kind, json object,
                                              const ObjectKey& key, const CallContext& call) {
  object["apiVersion"] = kind.api_version();
  object["kind"] = kind.kind;
  object["metadata"]["namespace"] = key.namespace_name;
  object["metadata"]["name"] = key.name;
  const auto reply = client.call({.method = kube::Method::kPost,
                                  .path = kind.path(key.namespace_name),
                                  .query = {{"dryRun", "All"}, {"fieldValidation", "Strict"}},
                                  .body = std::move(object)},
                                 call);
  if (reply || !refuses_object(reply.error())) return std::nullopt;
  // The client names the call in front of the server's words.
  const std::string& words = reply.error().text;
  return words.starts_with("POST ") ? words.substr(words.find(": ") + 2) : words;
}

// One list of "exceeded quota: NAME, requested: pods=1,limits.memory=1Gi, used: ..., limited: ...", in thousandths.
std::map<std::string, int64_t> amounts_after(std::string_view refusal, std::string_view label) {
  std::map<std::string, int64_t> out;
  const size_t begin = refusal.find(label);
  if (begin == refusal.npos) return out;
  std::string_view list = refusal.substr(begin + label.size());
  list = list.substr(0, list.find(' '));
  while (!list.empty()) {
    const std::string_view item = list.substr(0, list.find(','));
    list.remove_prefix(std::min(item.size() + 1, list.size()));
    const size_t equals = item.find('=');
    if (equals != item.npos) out[std::string(item.substr(0, equals))] = quantity_millis(item.substr(equals + 1));
  }
  return out;
}

// How much of a quota's resource a pod takes, in thousandths. As a double, since a sum of quantities may overflow.
double quota_usage(const json& pod, std::string resource) {
  if (resource == "pods" || resource == "count/pods") return 1000;
  const char* kind = resource.starts_with("limits.") ? "limits" : "requests";
  if (resource.starts_with(std::string(kind) + ".")) resource.erase(0, resource.find('.') + 1);
  const auto amount = [&](const json& list) {
    return static_cast<double>(quantity_millis(string_at(list, {resource.c_str()})));
  };
  const auto of = [&](const json& part) { return amount(member_at(part, {"resources", kind})); };
  const json& spec = member_at(pod, {"spec"});
  double sidecars = 0;
  double at_start = 0;
  for (const json& container : member_at(spec, {"initContainers"})) {
    at_start = std::max(at_start, sidecars + of(container));
    if (string_at(container, {"restartPolicy"}) == "Always") sidecars += of(container);
  }
  double running = sidecars;
  for (const json& container : member_at(spec, {"containers"})) running += of(container);
  return std::max({running, at_start, of(spec)}) + amount(member_at(spec, {"overhead"}));
}

}  // namespace

std::optional<std::string> refusal_of_pod(kube::Client& client, const json& stateful_set, const std::string& name,
                                          const CallContext& call) {
  json pod = stateful_set.at("spec").at("template");
  // As the StatefulSet's controller does. A podTemplate may have put anything in place of the list; the API server
  // then refuses the pod, and names the field.
  for (const json& claim : member_at(stateful_set, {"spec", "volumeClaimTemplates"})) {
    json& list = pod["spec"]["volumes"];
    if (!list.is_array() && !list.is_null()) break;
    list.push_back({{"name", object_name(claim)}, {"persistentVolumeClaim", {{"claimName", object_name(claim)}}}});
  }
  return refusal_of_dry_run(client, kube::kPods, std::move(pod), {kube::key_of(stateful_set).namespace_name, name},
                            call);
}

std::optional<std::string> refusal_of_claim(kube::Client& client, const json& stateful_set, const std::string& pod_name,
                                            const CallContext& call) {
  const json& templates = member_at(stateful_set, {"spec", "volumeClaimTemplates"});
  if (templates.empty()) return std::nullopt;
  const ObjectKey key{kube::key_of(stateful_set).namespace_name, std::string(kClaimPrefix) + pod_name};
  return refusal_of_dry_run(client, kube::kClaims, templates.front(), key, call);
}

bool refuses_object(const kube::ApiError& error) {
  // A webhook may not know dry runs.
  if (error.kind == kube::Failure::kInvalid) return !error.text.contains("dry run");
  // With its name in quotes it is this object that is forbidden; without, the operator may not ask.
  return error.kind == kube::Failure::kForbidden &&
         (error.text.contains("\" is forbidden: ") || error.text.contains("denied the request"));
}

bool is_quota_refusal(const std::string& refusal) {
  return refusal.contains("exceeded quota");
}

bool fits_in_place_of(const std::string& quota_refusal, const json& predecessor) {
  const auto used = amounts_after(quota_refusal, "used: ");
  const auto limited = amounts_after(quota_refusal, "limited: ");
  return std::ranges::all_of(amounts_after(quota_refusal, "requested: "), [&](const auto& requested) {
    const auto& [resource, amount] = requested;
    if (!used.contains(resource) || !limited.contains(resource)) return true;
    const double room = static_cast<double>(limited.at(resource) - used.at(resource));
    return static_cast<double>(amount) <= room + quota_usage(predecessor, resource);
  });
}

}  // namespace guccho::ops::kubernetes
