// Derives a successor's pod from its shard's template, so that it has the shard's revision and all of spec.podTemplate.
#include "operator/backend/kubernetes/successors.h"

#include <fmt/format.h>

#include <algorithm>

#include "operator/backend/kubernetes/json_path.h"
#include "operator/backend/kubernetes/naming.h"
#include "operator/backend/kubernetes/pods.h"
#include "operator/backend/kubernetes/volumes.h"

namespace guccho::ops::kubernetes {
namespace {

constexpr std::string_view kSuccessorSuffix = "-successor";
constexpr const char* kRequired = "requiredDuringSchedulingIgnoredDuringExecution";
constexpr const char* kPreferred = "preferredDuringSchedulingIgnoredDuringExecution";
// More than the wish to spread all pods, and less than the wish to keep a shard's pods apart.
constexpr int kWeightOfAttraction = 30;

void ignore_pod_in_anti_affinity(json& spec, const std::string& name) {
  if (!member_at(spec, {"affinity"}).contains("podAntiAffinity")) return;
  const auto ignore_in = [&](json& term) {
    if (!term.contains("labelSelector")) return;
    term["labelSelector"]["matchExpressions"].push_back(
        {{"key", kPodNameLabel}, {"operator", "NotIn"}, {"values", json::array({name})}});
  };
  for (const auto& [kind, terms] : spec["affinity"]["podAntiAffinity"].items()) {
    for (json& term : terms) ignore_in(kind == kRequired ? term : term["podAffinityTerm"]);
  }
}

// The scheduler also follows the wishes of pods that run. Only the member's next pod has its name and no role yet.
void attract_next_pod(json& spec, const std::string& name) {
  const json next_pod = {{"matchLabels", {{kPodNameLabel, name}}},
                         {"matchExpressions", json::array({{{"key", kRoleLabel}, {"operator", "DoesNotExist"}}})}};
  spec["affinity"]["podAffinity"][kPreferred].push_back(
      {{"weight", kWeightOfAttraction},
       {"podAffinityTerm", {{"labelSelector", next_pod}, {"topologyKey", "kubernetes.io/hostname"}}}});
}

}  // namespace

std::string successor_label(int shard) {
  return fmt::format("{}{}", shard, kSuccessorSuffix);
}

bool is_successor(const json& pod) {
  return string_at(pod, {"metadata", "labels", kShardLabel}).ends_with(kSuccessorSuffix);
}

json pod_of_set(const json& set, InstanceId place, bool has_claim) {
  const std::string name = fmt::format("{}-{}", object_name(set), place.ordinal);
  json pod = member_at(set, {"spec", "template"});
  json& metadata = pod["metadata"];
  metadata.update({{"name", name}, {"namespace", string_at(set, {"metadata", "namespace"})}});
  metadata["labels"].update({{kPodNameLabel, name},
                             {"apps.kubernetes.io/pod-index", std::to_string(place.ordinal)},
                             {"controller-revision-hash", string_at(set, {"status", "updateRevision"})}});
  pod["spec"].update({{"hostname", name}, {"subdomain", string_at(set, {"spec", "serviceName"})}});
  json& volumes = pod["spec"]["volumes"];
  const auto data = std::find_if(volumes.begin(), volumes.end(),
                                 [](const json& volume) { return string_at(volume, {"name"}) == "data"; });
  if (has_claim) {
    if (data != volumes.end()) volumes.erase(data);
    volumes.push_back({{"name", "data"}, {"persistentVolumeClaim", {{"claimName", claim_name_of(pod)}}}});
  } else if (data == volumes.end()) {
    volumes.push_back({{"name", "data"}, {"emptyDir", json::object()}});
  }
  return pod;
}

json successor_pod(const RedisCluster& cluster, const json& set, InstanceId place, InstanceId replaced,
                   bool has_claim) {
  json pod = pod_of_set(set, place, has_claim);
  pod["metadata"]["labels"][kShardLabel] = successor_label(place.shard);
  pod["metadata"]["ownerReferences"] = owners_of_successor(cluster);
  const std::string member = pod_name(cluster.key.name, replaced);
  ignore_pod_in_anti_affinity(pod["spec"], member);
  const Replacement* replacement = replacement_in(cluster.status.replacements, place.shard);
  if (replacement != nullptr && replacement->why == Replacement::Why::kPlacement) attract_next_pod(pod["spec"], member);
  return pod;
}

json owners_of_successor(const RedisCluster& cluster) {
  return cluster.spec.deletion_protection ? json() : metadata_of(cluster, "").at("ownerReferences");
}

}  // namespace guccho::ops::kubernetes
