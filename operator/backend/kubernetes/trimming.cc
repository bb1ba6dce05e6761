// Which fields of Nodes and pods are kept.
#include "operator/backend/kubernetes/trimming.h"

#include <algorithm>

#include "operator/backend/kubernetes/json_path.h"
#include "operator/backend/kubernetes/naming.h"

namespace guccho::ops::kubernetes {
namespace {

using nlohmann::json;

json only_fields(const json& object, std::initializer_list<const char*> names) {
  json out = json::object();
  for (const char* name : names) {
    if (const auto found = object.find(name); found != object.end()) out[name] = *found;
  }
  return out;
}

const json* ready_condition(const json& node) {
  for (const json& condition : member_at(node, {"status", "conditions"})) {
    if (member_at(condition, {"type"}) == "Ready") return &condition;
  }
  return nullptr;
}

bool is_schedulable(const json& node) {
  return is_ready_node(node) && member_at(node, {"spec", "unschedulable"}) != true;
}

}  // namespace

json trimmed_node(const json& node) {
  json out;
  out["metadata"] = only_fields(member_at(node, {"metadata"}), {"name"});
  out["metadata"]["labels"] =
      only_fields(member_at(node, {"metadata", "labels"}), {"kubernetes.io/hostname", "topology.kubernetes.io/zone"});
  out["spec"] = only_fields(member_at(node, {"spec"}), {"unschedulable", "taints"});
  out["status"]["nodeInfo"] = only_fields(member_at(node, {"status", "nodeInfo"}), {"bootID"});
  if (const json* ready = ready_condition(node)) {
    out["status"]["conditions"].push_back(only_fields(*ready, {"type", "status", "lastTransitionTime"}));
  }
  return out;
}

json trimmed_pod(json pod) {
  const json& whole = member_at(pod, {"spec"});
  json spec = only_fields(whole, {"nodeName", "terminationGracePeriodSeconds", "tolerations", "securityContext"});
  for (const char* list : {"containers", "initContainers"}) {
    for (const json& container : member_at(whole, {list})) {
      spec[list].push_back(only_fields(container, {"name", "image", "resources", "resizePolicy"}));
    }
  }
  for (const json& volume : member_at(whole, {"volumes"})) {
    if (volume.contains("persistentVolumeClaim") || string_at(volume, {"name"}) == "data")
      spec["volumes"].push_back(volume);
    // is_for_old_release() reads these two.
    if (const std::string& name = string_at(volume, {"name"}); name == "auth" || name == "site")
      spec["volumes"].push_back(only_fields(volume, {"name"}));
  }
  pod["spec"] = std::move(spec);
  return pod;
}

json trimmed_to_selector(const json& object) {
  json out = {{"metadata", only_fields(member_at(object, {"metadata"}), {"name", "namespace"})},
              {"spec", only_fields(member_at(object, {"spec"}), {"selector"})}};
  out["metadata"]["labels"] = only_fields(member_at(object, {"metadata", "labels"}), {kManagedByLabel});
  return out;
}

bool is_ready_node(const json& node) {
  const json* ready = ready_condition(node);
  return ready && member_at(*ready, {"status"}) == "True";
}

bool admits_more_pods(const json* before, const json& after) {
  if (!is_schedulable(after)) return false;
  if (!before || !is_schedulable(*before)) return true;
  const json& old_taints = member_at(*before, {"spec", "taints"});
  const json& taints = member_at(after, {"spec", "taints"});
  return std::any_of(old_taints.begin(), old_taints.end(),
                     [&](const json& taint) { return std::find(taints.begin(), taints.end(), taint) == taints.end(); });
}

}  // namespace guccho::ops::kubernetes
