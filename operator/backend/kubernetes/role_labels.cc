// A former primary loses its label before its successor gets it, so that no reader finds two primaries in a shard.
#include "operator/backend/kubernetes/role_labels.h"

#include <algorithm>
#include <optional>
#include <set>

#include "operator/backend/kubernetes/json_path.h"
#include "operator/backend/kubernetes/naming.h"

namespace guccho::ops::kubernetes {
namespace {

struct Relabelling {
  kube::Object pod;
  std::optional<Role> role;  // none: the pod loses the label
};

std::vector<Relabelling> relabellings(const ObjectKey& cluster, const std::vector<kube::Object>& pods,
                                      const std::map<InstanceId, Role>& roles) {
  std::set<int> shards_with_primary;
  for (const auto& [place, role] : roles) {
    if (role == Role::kPrimary) shards_with_primary.insert(place.shard);
  }
  std::vector<Relabelling> changes;
  for (const kube::Object& pod : pods) {
    const auto place = place_of_pod(cluster.name, object_name(*pod));
    if (!place) continue;
    const std::string& label = string_at(*pod, {"metadata", "labels", kRoleLabel});
    if (const auto listed = roles.find(*place); listed != roles.end()) {
      if (label != to_string(listed->second)) changes.push_back({pod, listed->second});
    } else if (label == to_string(Role::kPrimary) && shards_with_primary.contains(place->shard)) {
      // Nobody has seen it as a replica, so it does not get that label.
      changes.push_back({pod, std::nullopt});
    }
  }
  std::ranges::stable_sort(changes, {}, [](const Relabelling& change) { return change.role == Role::kPrimary; });
  return changes;
}

}  // namespace

Answer label_roles(kube::Client& client, const ObjectKey& cluster, const std::vector<kube::Object>& pods,
                   const std::map<InstanceId, Role>& roles, const CallContext& call) {
  for (const auto& [pod, role] : relabellings(cluster, pods, roles)) {
    nlohmann::json change = {{"metadata", {{"uid", object_uid(*pod)}}}};
    change["metadata"]["labels"][kRoleLabel] = role ? nlohmann::json(to_string(*role)) : nlohmann::json();
    const auto done = client.patch(kube::kPods, kube::key_of(*pod), change, call);
    if (!done && done.error().kind != kube::Failure::kNotFound) return kube::answer_of(done.error());
  }
  return Answer::accepted();
}

}  // namespace guccho::ops::kubernetes
