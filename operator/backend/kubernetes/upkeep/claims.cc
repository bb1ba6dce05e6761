// Keeps claims, and replaces those that were never bound.
#include "operator/backend/kubernetes/upkeep/claims.h"

#include <fmt/format.h>

#include <algorithm>

#include "operator/backend/kubernetes/json_path.h"
#include "operator/backend/kubernetes/metadata.h"
#include "operator/backend/kubernetes/naming.h"
#include "operator/backend/kubernetes/pods.h"
#include "operator/backend/kubernetes/successors.h"
#include "operator/backend/kubernetes/upkeep/revisions.h"
#include "operator/backend/kubernetes/upkeep/unbound_claims.h"
#include "operator/backend/kubernetes/volumes.h"

namespace guccho::ops::kubernetes {
namespace {

// Argo CD prunes an object without an owner whose label app.kubernetes.io/instance names one of its applications.
const json kSparedByArgo = {{"argocd.argoproj.io/sync-options", "Prune=false,Delete=false"},
                            {"argocd.argoproj.io/compare-options", "IgnoreExtraneous"}};

std::optional<InstanceId> place_of_claim(const RedisCluster& cluster, std::string_view name) {
  if (!name.starts_with(kClaimPrefix)) return std::nullopt;
  return place_of_pod(cluster.key.name, name.substr(kClaimPrefix.size()));
}

// A cluster that starts takes the claims that its pods mount.
bool is_left_to_others(const Upkeep& upkeep, const json& claim) {
  if (!is_foreign_claim(upkeep.cluster, claim)) return false;
  const auto place = place_of_claim(upkeep.cluster, object_name(claim));
  const auto pod = place ? upkeep.objects.pods.find(*place) : upkeep.objects.pods.end();
  return !is_starting(upkeep.cluster.status) || pod == upkeep.objects.pods.end() || !mounts_its_claim(*pod->second) ||
         ownership_of(*pod->second, upkeep.cluster) != Ownership::kOurs;
}

bool is_bound_for_us(const Upkeep& upkeep, const json& claim) {
  return !was_never_bound(claim) && (is_starting(upkeep.cluster.status) || !is_foreign_claim(upkeep.cluster, claim));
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
    return is_bound_for_us(upkeep, *claim.second) && storage_in_claim(*claim.second).storage_class == wanted;
  });
}

StorageSpec storage_of_nodes(const Upkeep& upkeep, const json* pod) {
  if (pod && !mounts_its_claim(*pod)) return {};
  StorageSpec wanted = upkeep.cluster.spec.persistence.storage;
  for (const auto& [shard, set] : upkeep.objects.sets) {
    if (may_have_data(upkeep, shard)) return storage_in_force(wanted, *set);
  }
  // Nodes keep their claims when the spec no longer names any, and their size when it names too small a one.
  const std::optional<VolumeChange>& volumes = upkeep.cluster.status.volumes;
  const bool is_too_small = volumes && volumes->state == VolumeChange::State::kTooSmall;
  for (const auto& [name, claim] : upkeep.objects.claims) {
    const bool used = (pod && name == claim_name_of(*pod)) ||
                      std::ranges::count(upkeep.cluster.status.nodes, object_uid(*claim), &NodeSummary::volume) != 0;
    if (used && wanted.size.empty()) return storage_in_claim(*claim);
    if (used && is_too_small) wanted.size = storage_in_claim(*claim).size;
  }
  return wanted;
}

// The planner has accepted the spec's size and class.
bool gives_storage_of_spec(const Upkeep& upkeep) {
  const RedisCluster& cluster = upkeep.cluster;
  return replaces_volumes(cluster.status) && !cluster.status.hibernation &&
         (!cluster.spec.persistence.storage.size.empty() ||
          std::ranges::all_of(cluster.status.nodes, &std::string::empty, &NodeSummary::volume));
}

// Until a successor's claim has shown that, each pod that is made again gets the storage that it had.
bool storage_of_spec_works(const Upkeep& upkeep) {
  return upkeep.cluster.spec.persistence.storage.size.empty() ||
         std::ranges::any_of(upkeep.objects.claims, [&](const auto& claim) {
           return is_bound_for_us(upkeep, *claim.second) && !is_outdated_claim(upkeep.cluster, *claim.second);
         });
}

int wanted_size_of(const RedisCluster& cluster, int shard) {
  return cluster.spec.shard_size() + (cluster.status.extra_replica == shard ? 1 : 0);
}

// The next StatefulSet has the size that its pods show, and the planner adds only the places that it wants.
bool gets_its_size_back(const Upkeep& upkeep, int shard, const json& set) {
  const RedisCluster& cluster = upkeep.cluster;
  const int size = replicas_of(set);
  const auto highest = upkeep.objects.pods.find({shard, size - 1});
  return (highest != upkeep.objects.pods.end() && !is_being_deleted(*highest->second)) ||
         (size > 0 && size <= wanted_size_of(cluster, shard) && shard < cluster.spec.primaries);
}

// The planner makes a StatefulSet without pods again, and keep_stateful_sets() one whose pods stay.
void replace_wrong_set(Upkeep& upkeep, int shard, const json& set, const StorageSpec& wanted) {
  const StorageSpec made = storage_asked_by_set(set);
  if (can_become(made, wanted)) return;
  const bool corrects_class =
      !made.size.empty() && made.storage_class != wanted.storage_class && nodes_use_class_of_spec(upkeep);
  if (!may_have_data(upkeep, shard)) {
    upkeep.remove(kube::kStatefulSets, set, "Background");
  } else if ((corrects_class || (gives_storage_of_spec(upkeep) && storage_of_spec_works(upkeep))) &&
             gets_its_size_back(upkeep, shard, set)) {
    if (!refusal_of_source(upkeep, upkeep.cluster)) upkeep.remove(kube::kStatefulSets, set, "Orphan");
  }
}

// True: the claim was deleted.
bool replace_wrong_claim(Upkeep& upkeep, InstanceId place, const json& claim, const StorageSpec& wanted) {
  const auto set = upkeep.objects.sets.find(place.shard);
  if (!was_never_bound(claim) || can_become(storage_asked_by(claim), wanted)) return false;
  if (set == upkeep.objects.sets.end() || !can_become(storage_asked_by_set(*set->second), wanted)) return false;
  // Without the annotation, the StatefulSet may have made just this claim, and would make it again.
  const auto made_at = [](const json& object) { return string_at(object, {"metadata", "creationTimestamp"}); };
  const bool annotated = member_at(claim, {"metadata", "annotations"}).contains(kStorageAnnotation);
  if (!annotated && (wanted.size.empty() || made_at(claim) >= made_at(*set->second))) return false;
  const auto pod = upkeep.objects.pods.find(place);
  const bool has_pod = pod != upkeep.objects.pods.end() && mounts_its_claim(*pod->second);
  // A pod that is about to be removed would come back with a new claim, which nobody would delete.
  if (has_pod && place.ordinal >= wanted_size_of(upkeep.cluster, place.shard)) return false;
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
  wanted["annotations"][kOwnerAnnotation] = upkeep.cluster.uid;
  add_metadata(wanted, extra_metadata(upkeep.cluster, upkeep.cluster.spec.claim_metadata));
  for (const auto& [key, value] : kSparedByArgo.items()) {
    const bool has = member_at(claim, {"metadata", "annotations"}).contains(key);
    if (!has && !member_at(wanted, {"annotations"}).contains(key)) wanted["annotations"][key] = value;
  }
  // The size that the claim has grown to, by which a smaller one in the spec is noticed.
  const std::optional<VolumeChange>& volumes = upkeep.cluster.status.volumes;
  if (volumes && volumes->state == VolumeChange::State::kCurrent && !volumes->size.empty() && !was_never_bound(claim) &&
      !is_outdated_claim(upkeep.cluster, claim) && !growth_patch(upkeep.cluster, claim)) {
    wanted["annotations"][kStorageAnnotation] = storage_text(upkeep.cluster.spec.persistence.storage);
  }
  const json metadata = metadata_patch(claim.at("metadata"), wanted);
  // The next patch would be based on the version before this one.
  if (!metadata.empty() && upkeep.patch(kube::kClaims, claim, {{"metadata", metadata}})) return;
  std::optional<json> change = ownership_patch(upkeep.cluster, claim);
  if (!change) change = growth_patch(upkeep.cluster, claim);
  const Trouble refused{"StorageUnchanged", has_chosen_size(upkeep.cluster) ? "CannotGrow" : "ClaimRefused", ""};
  if (change) upkeep.patch(kube::kClaims, claim, std::move(*change), &refused);
}

void name_deleted_claim(Upkeep& upkeep, InstanceId place, const json& claim) {
  const auto pod = upkeep.objects.pods.find(place);
  if (pod == upkeep.objects.pods.end() || !is_scheduled(*pod->second) || is_being_deleted(*pod->second)) return;
  const Replacement* replacement = replacement_in(upkeep.cluster.status.replacements, place.shard);
  if (replacement != nullptr && (replacement->place == place || is_successor(*pod->second)))
    return;  // the planner ends the pod
  upkeep.trouble({"ClaimDeleted", "PodUsesIt",
                  fmt::format("claim {0} was deleted, and its files go when pod {1} ends. Once another pod of the "
                              "shard is in sync, or you have a backup: {2} delete pod {1}",
                              object_name(claim), object_name(*pod->second), kubectl_in(upkeep.cluster))});
}

}  // namespace

StorageSpec storage_for_new_sets(const Upkeep& upkeep, const json* pod) {
  if (gives_storage_of_spec(upkeep)) return upkeep.cluster.spec.persistence.storage;
  StorageSpec storage = storage_of_nodes(upkeep, pod);
  if (nodes_use_class_of_spec(upkeep)) storage.storage_class = upkeep.cluster.spec.persistence.storage.storage_class;
  return storage;
}

void annotate_claim_template(json& claim, const RedisCluster& cluster, const StorageSpec& storage) {
  json& metadata = claim["metadata"];
  add_metadata(metadata, extra_metadata(cluster, cluster.spec.claim_metadata));
  metadata["annotations"][kStorageAnnotation] = storage_text(storage);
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
    if (!place || is_left_to_others(upkeep, *claim)) continue;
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
  name_unbound_claims(upkeep);
}

}  // namespace guccho::ops::kubernetes
