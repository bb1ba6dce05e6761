// Keeps claims, and replaces those that were never bound.
#include "operator/backend/kubernetes/upkeep/claims.h"

#include <fmt/format.h>

#include <algorithm>

#include "operator/backend/kubernetes/json_path.h"
#include "operator/backend/kubernetes/metadata.h"
#include "operator/backend/kubernetes/naming.h"
#include "operator/backend/kubernetes/pods.h"
#include "operator/backend/kubernetes/upkeep/revisions.h"
#include "operator/backend/kubernetes/volumes.h"
#include "operator/model/render.h"

namespace guccho::ops::kubernetes {
namespace {

// Argo CD prunes an object without an owner whose label app.kubernetes.io/instance names one of its applications.
const json kSparedByArgo = {{"argocd.argoproj.io/sync-options", "Prune=false,Delete=false"},
                            {"argocd.argoproj.io/compare-options", "IgnoreExtraneous"}};

std::optional<InstanceId> place_of_claim(const RedisCluster& cluster, std::string_view name) {
  if (!name.starts_with(kClaimPrefix)) return std::nullopt;
  return place_of_pod(cluster.key.name, name.substr(kClaimPrefix.size()));
}

// A claim that waits for a restore or for a chosen volume is unbound too, but stands for data.
bool was_never_bound(const json& claim) {
  const std::string& phase = string_at(claim, {"status", "phase"});
  const auto lacks = [&](const char* field) { return member_at(claim, {"spec", field}).is_null(); };
  return (phase.empty() || phase == "Pending") && string_at(claim, {"spec", "volumeName"}).empty() &&
         lacks("dataSource") && lacks("dataSourceRef") && lacks("selector") &&
         !member_at(claim, {"metadata", "annotations"}).contains("pv.kubernetes.io/bind-completed") &&
         !member_at(claim, {"metadata", "labels"}).contains("velero.io/restore-name");
}

StorageSpec storage_in_claim(const json& claim) {
  return {.size = string_at(claim, {"spec", "resources", "requests", "storage"}),
          .storage_class = string_at(claim, {"spec", "storageClassName"})};
}

// For a claim or its template. Admission fills in the default class and may round the size, so the annotation counts.
StorageSpec storage_asked_by(const json& claim) {
  const std::string& asked = string_at(claim, {"metadata", "annotations", kStorageAnnotation});
  const size_t blank = asked.find(' ');
  if (blank == asked.npos) return storage_in_claim(claim);
  return {.size = asked.substr(0, blank), .storage_class = asked.substr(blank + 1)};
}

StorageSpec storage_asked_by_set(const json& set) {
  const json& templates = member_at(set, {"spec", "volumeClaimTemplates"});
  return templates.empty() ? StorageSpec() : storage_asked_by(templates.front());
}

// A claim can grow once it is bound.
bool can_become(const StorageSpec& made, const StorageSpec& wanted) {
  if (made.size.empty() || wanted.size.empty()) return made.size.empty() == wanted.size.empty();
  return made.storage_class == wanted.storage_class && quantity_millis(made.size) <= quantity_millis(wanted.size);
}

// True unless it is certain that no node of the shard has data.
bool may_have_data(const Upkeep& upkeep, int shard) {
  const auto in_shard = [&](const NodeSummary& node) { return node.instance.shard == shard; };
  const auto bound_in_shard = [&](const auto& claim) {
    const auto place = place_of_claim(upkeep.cluster, claim.first);
    return place && place->shard == shard && !was_never_bound(*claim.second);
  };
  return !upkeep.objects.claims_known || std::ranges::any_of(upkeep.cluster.status.nodes, in_shard) ||
         std::ranges::any_of(upkeep.objects.pods_of(shard), [](const auto& pod) { return is_scheduled(*pod); }) ||
         std::ranges::any_of(upkeep.objects.claims, bound_in_shard);
}

// As when a resource with a misspelt class found the claims of an earlier one, and was corrected.
bool nodes_use_class_of_spec(const Upkeep& upkeep) {
  const std::string& wanted = upkeep.cluster.spec.persistence.storage.storage_class;
  return !wanted.empty() && std::ranges::any_of(upkeep.objects.claims, [&](const auto& claim) {
    return !was_never_bound(*claim.second) && storage_in_claim(*claim.second).storage_class == wanted;
  });
}

std::string claim_name_of(const json& pod) {
  return fmt::format("{}{}", kClaimPrefix, object_name(pod));
}

bool mounts_its_claim(const json& pod) {
  const json& mounted = member_at(pod, {"spec", "volumes"});
  return std::any_of(mounted.begin(), mounted.end(), [&](const json& volume) {
    return string_at(volume, {"persistentVolumeClaim", "claimName"}) == claim_name_of(pod);
  });
}

StorageSpec storage_of_nodes(const Upkeep& upkeep, const json* pod) {
  if (pod && !mounts_its_claim(*pod)) return {};
  StorageSpec wanted = upkeep.cluster.spec.persistence.storage;
  for (const auto& [shard, set] : upkeep.objects.sets) {
    if (may_have_data(upkeep, shard)) return storage_in_force(wanted, *set);
  }
  // Nodes keep their claims when the spec no longer names any.
  for (const auto& [name, claim] : upkeep.objects.claims) {
    const bool used = (pod && name == claim_name_of(*pod)) ||
                      std::ranges::count(upkeep.cluster.status.nodes, object_uid(*claim), &NodeSummary::volume) != 0;
    if (used && wanted.size.empty()) return storage_in_claim(*claim);
  }
  return wanted;
}

// The planner makes a StatefulSet without pods again, and keep_stateful_sets() one whose pods stay.
void replace_wrong_set(Upkeep& upkeep, int shard, const json& set, const StorageSpec& wanted) {
  const StorageSpec made = storage_asked_by_set(set);
  if (can_become(made, wanted)) return;
  if (!may_have_data(upkeep, shard)) {
    upkeep.remove(kube::kStatefulSets, set, "Background");
  } else if (!made.size.empty() && made.storage_class != wanted.storage_class && nodes_use_class_of_spec(upkeep)) {
    if (!refusal_of_source(upkeep, upkeep.cluster)) upkeep.remove(kube::kStatefulSets, set, "Orphan");
  }
}

// True: the claim was deleted.
bool replace_wrong_claim(Upkeep& upkeep, InstanceId place, const json& claim, const StorageSpec& wanted) {
  const auto set = upkeep.objects.sets.find(place.shard);
  if (!was_never_bound(claim) || wanted.size.empty() || can_become(storage_asked_by(claim), wanted)) return false;
  if (set == upkeep.objects.sets.end() || !can_become(storage_asked_by_set(*set->second), wanted)) return false;
  // Without the annotation, the StatefulSet may have made just this claim, and would make it again.
  const auto made_at = [](const json& object) { return string_at(object, {"metadata", "creationTimestamp"}); };
  const bool annotated = member_at(claim, {"metadata", "annotations"}).contains(kStorageAnnotation);
  if (!annotated && made_at(claim) >= made_at(*set->second)) return false;
  const auto pod = upkeep.objects.pods.find(place);
  const bool has_pod = pod != upkeep.objects.pods.end();
  if ((has_pod && is_scheduled(*pod->second)) || !upkeep.remove(kube::kClaims, claim)) return false;
  // Kubernetes makes a claim only together with its pod.
  if (has_pod) upkeep.remove(kube::kPods, *pod->second, "", /*any_version=*/true);
  return true;
}

// A pod that was made while its claim was being deleted would wait for it for ever.
void replace_pod_without_claim(Upkeep& upkeep, const json& pod) {
  const std::string name = claim_name_of(pod);
  if (is_scheduled(pod) || upkeep.objects.claims.contains(name)) return;
  for (const json& each : member_at(pod, {"status", "conditions"})) {
    if (!string_at(each, {"message"}).contains(fmt::format("persistentvolumeclaim \"{}\"", name))) continue;
    upkeep.remove(kube::kPods, pod);
    return;
  }
}

// A claim without our labels looks deleted, which would count as proof that its data is gone.
void relabel_lost_claims(Upkeep& upkeep) {
  std::erase_if(upkeep.memory.claims, [&](const auto& seen) {
    const auto& [name, uid] = seen;
    if (upkeep.stopped() || upkeep.objects.claims.contains(name)) return false;
    const json change = {{"metadata", {{"uid", uid}, {"labels", labels_of(upkeep.cluster)}}}};
    const auto done =
        upkeep.parts.client.patch(kube::kClaims, {upkeep.cluster.key.namespace_name, name}, change, upkeep.call);
    if (done || kube::answer_of(done.error()).kind != Answer::Kind::kUnanswered) return true;
    upkeep.failed(done.error());
    return false;
  });
}

void keep_claim(Upkeep& upkeep, InstanceId place, const json& claim) {
  json wanted = {{"labels", labels_of(upkeep.cluster)}};
  wanted["labels"][kShardLabel] = std::to_string(place.shard);
  add_metadata(wanted, extra_metadata(upkeep.cluster, upkeep.cluster.spec.claim_metadata));
  for (const auto& [key, value] : kSparedByArgo.items()) {
    const bool has = member_at(claim, {"metadata", "annotations"}).contains(key);
    if (!has && !member_at(wanted, {"annotations"}).contains(key)) wanted["annotations"][key] = value;
  }
  const json metadata = metadata_patch(claim.at("metadata"), wanted);
  // The next patch would be based on the version before this one.
  if (!metadata.empty() && upkeep.patch(kube::kClaims, claim, {{"metadata", metadata}})) return;
  std::optional<json> change = ownership_patch(upkeep.cluster, claim);
  if (!change) change = growth_patch(upkeep.cluster, claim);
  const Trouble refused{"StorageUnchanged", "ClaimRefused", ""};
  if (change) upkeep.patch(kube::kClaims, claim, std::move(*change), &refused);
}

void name_deleted_claim(Upkeep& upkeep, InstanceId place, const json& claim) {
  const auto pod = upkeep.objects.pods.find(place);
  if (pod == upkeep.objects.pods.end() || !is_scheduled(*pod->second) || is_being_deleted(*pod->second)) return;
  upkeep.trouble({"ClaimDeleted", "PodUsesIt",
                  fmt::format("claim {0} was deleted, and its files go when pod {1} ends. Once another pod of the "
                              "shard is in sync, or you have a backup: {2} delete pod {1}",
                              object_name(claim), object_name(*pod->second), kubectl_in(upkeep.cluster))});
}

}  // namespace

StorageSpec storage_for_new_sets(const Upkeep& upkeep, const json* pod) {
  StorageSpec storage = storage_of_nodes(upkeep, pod);
  if (nodes_use_class_of_spec(upkeep)) storage.storage_class = upkeep.cluster.spec.persistence.storage.storage_class;
  return storage;
}

void annotate_claim_template(json& claim, const RedisCluster& cluster, const StorageSpec& storage) {
  json& metadata = claim["metadata"];
  add_metadata(metadata, extra_metadata(cluster, cluster.spec.claim_metadata));
  metadata["annotations"][kStorageAnnotation] = storage.size + " " + storage.storage_class;
  for (const auto& [key, value] : kSparedByArgo.items()) metadata["annotations"].emplace(key, value);
}

void keep_claims(Upkeep& upkeep) {
  const ClusterObjects& objects = upkeep.objects;
  if (!objects.claims_known) return;
  relabel_lost_claims(upkeep);
  const StorageSpec wanted = storage_for_new_sets(upkeep);
  for (const auto& [shard, set] : objects.sets) replace_wrong_set(upkeep, shard, *set, wanted);
  for (const auto& [name, claim] : objects.claims) {
    const auto place = place_of_claim(upkeep.cluster, name);
    if (!place) continue;
    if (is_being_deleted(*claim)) {
      name_deleted_claim(upkeep, *place, *claim);
    } else if (!replace_wrong_claim(upkeep, *place, *claim, wanted)) {
      upkeep.memory.claims[name] = object_uid(*claim);
      keep_claim(upkeep, *place, *claim);
    }
  }
  for (const auto& [place, pod] : objects.pods) {
    if (objects.sets.contains(place.shard)) replace_pod_without_claim(upkeep, *pod);
  }
}

}  // namespace guccho::ops::kubernetes
