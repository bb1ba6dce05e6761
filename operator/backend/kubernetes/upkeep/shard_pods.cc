// Labels and adopts pods, and asks the API server about missing ones.
#include "operator/backend/kubernetes/upkeep/shard_pods.h"

#include <fmt/format.h>

#include <algorithm>

#include "node/base/clock.h"
#include "operator/backend/kubernetes/json_path.h"
#include "operator/backend/kubernetes/metadata.h"
#include "operator/backend/kubernetes/naming.h"
#include "operator/backend/kubernetes/pods.h"
#include "operator/backend/kubernetes/successors.h"
#include "operator/backend/kubernetes/template_check.h"
#include "operator/backend/kubernetes/volumes.h"
#include "operator/model/print.h"

namespace guccho::ops::kubernetes {
namespace {

// Each question takes up to three calls, and a condition names only one pod.
constexpr int kMostShardsAsked = 3;

bool names_cluster_as_owner(const json& pod, const RedisCluster& cluster) {
  return string_at(pod, {"metadata", "annotations", kOwnerAnnotation}) == cluster.uid;
}

bool belongs_to_set(const json& pod, const json& set, const RedisCluster& cluster) {
  const json& owners = member_at(pod, {"metadata", "ownerReferences"});
  if (owners.empty()) return names_cluster_as_owner(pod, cluster) || has_cluster_labels(pod, cluster.key.name);
  return std::any_of(owners.begin(), owners.end(),
                     [&](const json& owner) { return string_at(owner, {"uid"}) == object_uid(set); });
}

bool cannot_start(const json& pod) {
  const std::string& waiting = string_at(node_status_in(pod), {"state", "waiting", "reason"});
  const json& conditions = member_at(pod, {"status", "conditions"});
  const auto unschedulable = [](const json& each) { return string_at(each, {"reason"}) == "Unschedulable"; };
  return (!waiting.empty() && waiting != "ContainerCreating" && waiting != "PodInitializing") ||
         std::any_of(conditions.begin(), conditions.end(), unschedulable);
}

// The pod has its shard's revision, but was made from another template, as before an edit was put back.
bool is_of_edited_template(const json& pod, const json& set) {
  const std::string& made_from = string_at(pod, {"metadata", "labels", "controller-revision-hash"});
  const std::string& present = string_at(set, {"status", "updateRevision"});
  return revision_in(pod) == revision_in(template_of(set)) && !made_from.empty() && !present.empty() &&
         made_from != present &&
         member_at(set, {"status", "observedGeneration"}) == member_at(set, {"metadata", "generation"});
}

void keep_pod(Upkeep& upkeep, int shard, const json& pod, const json& set, const ExtraMetadata& extra) {
  const RedisCluster& cluster = upkeep.cluster;
  if (is_successor(pod)) return;
  if (!belongs_to_set(pod, set, cluster)) {
    if (is_being_deleted(pod) || names_cluster_as_owner(pod, cluster)) return;  // it goes with an earlier StatefulSet
    return upkeep.trouble({"NameTaken", "NotOurs",
                           fmt::format("Pod {0} exists and does not belong to this RedisCluster. If nothing needs it: "
                                       "{1} delete pod {0}",
                                       object_name(pod), kubectl_in(cluster))});
  }
  json wanted = {{"labels", labels_of(cluster)}, {"annotations", {{kOwnerAnnotation, cluster.uid}}}};
  wanted["labels"][kShardLabel] = std::to_string(shard);
  // Not in the template, which an operator's upgrade leaves as it is. A webhook may put its container first.
  if (!member_at(pod, {"metadata", "annotations"}).contains(kDefaultContainerAnnotation)) {
    wanted["annotations"][kDefaultContainerAnnotation] = "node";
  }
  add_metadata(wanted, extra);
  // With another revision, the planner replaces the pod when that costs no data.
  if (cannot_start(pod) && is_of_edited_template(pod, set)) {
    wanted["annotations"][kRevisionAnnotation] = revision_in(pod) + kEditedSuffix;
  }
  const json metadata = metadata_patch(pod.at("metadata"), wanted);
  if (!metadata.empty()) upkeep.patch(kube::kPods, pod, {{"metadata", metadata}});
}

void ask_about_missing_pod(Upkeep& upkeep, InstanceId place, const json& set, const ExtraMetadata& extra) {
  const std::string name = pod_name(upkeep.cluster.key.name, place);
  const auto found = upkeep.find(kube::kPods, {}, name);
  if (!found) return;
  if (*found) return keep_pod(upkeep, place.shard, **found, set, extra);
  auto refusal = refusal_of_pod(upkeep.parts.client, set, name, upkeep.call);
  if (!refusal && !upkeep.objects.claims.contains(fmt::format("{}{}", kClaimPrefix, name))) {
    refusal = refusal_of_claim(upkeep.parts.client, set, name, upkeep.call);
  }
  if (refusal) {
    upkeep.memory.refused_shards.insert(place.shard);
    upkeep.trouble({is_quota_refusal(*refusal) ? "QuotaExceeded" : "PodNotCreated", "PodRefused",
                    fmt::format("pod {} cannot be made: {}", name, *refusal)});
  } else if (upkeep.memory.refused_shards.erase(place.shard) != 0) {
    // Kubernetes waits up to 17 minutes before its next attempt, unless the StatefulSet changes.
    const json annotations = {{kRetriedAnnotation, time_text(wall_now())}};
    upkeep.patch(kube::kStatefulSets, set, {{"metadata", {{"annotations", annotations}}}});
  }
}

std::optional<InstanceId> first_missing_pod(const ClusterObjects& objects, int shard, const json& set) {
  if (is_being_deleted(set)) return std::nullopt;
  for (InstanceId place{shard, 0}; place.ordinal < replicas_of(set); ++place.ordinal) {
    if (!objects.pods.contains(place)) return place;
  }
  return std::nullopt;
}

}  // namespace

void keep_pods(Upkeep& upkeep) {
  const ExtraMetadata extra = extra_pod_metadata(upkeep.cluster);
  const Instant now = monotonic_now();
  std::map<int, Instant> missing_since;
  int asked = 0;
  for (const auto& [shard, set] : upkeep.objects.sets) {
    for (const kube::Object& pod : upkeep.objects.pods_of(shard)) keep_pod(upkeep, shard, *pod, *set, extra);
    const auto missing = first_missing_pod(upkeep.objects, shard, *set);
    if (!missing) {
      upkeep.memory.refused_shards.erase(shard);
      continue;
    }
    missing_since[shard] = upkeep.memory.pod_missing_since.try_emplace(shard, now).first->second;
    if (now - missing_since[shard] < upkeep.parts.options.pod_patience) {
      upkeep.again(Upkeep::Due::kNextRound);
    } else if (++asked <= kMostShardsAsked) {
      ask_about_missing_pod(upkeep, *missing, *set, extra);
    }
  }
  upkeep.memory.pod_missing_since = std::move(missing_since);
}

bool has_unadopted_pod(const ClusterObjects& objects, const RedisCluster& cluster) {
  return std::ranges::any_of(objects.pods, [&](const auto& pod) {
    return !is_being_deleted(*pod.second) && !names_cluster_as_owner(*pod.second, cluster);
  });
}

}  // namespace guccho::ops::kubernetes
