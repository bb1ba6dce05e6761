// The planner makes a missing successor again, so this file only has to delete one that cannot run any more.
#include "operator/backend/kubernetes/upkeep/successor_pods.h"

#include <fmt/format.h>

#include "operator/backend/kubernetes/json_path.h"
#include "operator/backend/kubernetes/metadata.h"
#include "operator/backend/kubernetes/naming.h"
#include "operator/backend/kubernetes/pods.h"
#include "operator/backend/kubernetes/successors.h"
#include "operator/backend/kubernetes/upkeep/claims.h"
#include "operator/backend/kubernetes/volumes.h"

namespace guccho::ops::kubernetes {
namespace {

bool make_claim_of_successor(Upkeep& upkeep, const std::string& name, int shard, const StorageSpec& storage) {
  const RedisCluster& cluster = upkeep.cluster;
  if (const kube::Object present = find_named(upkeep.objects.claims, name)) return !is_being_deleted(*present);
  json labels = labels_of(cluster);
  labels[kShardLabel] = std::to_string(shard);
  json claim = claim_template(storage, labels);
  annotate_claim_template(claim, cluster, storage);
  claim["metadata"].update({{"name", name}, {"namespace", cluster.key.namespace_name}});
  claim["metadata"]["annotations"].update({{kOwnerAnnotation, cluster.uid}, {kSuccessorAnnotation, "true"}});
  const auto made = upkeep.parts.client.create(kube::kClaims, std::move(claim), upkeep.call);
  if (made) return true;
  if (kube::answer_of(made.error()).kind == Answer::Kind::kConflict) {
    upkeep.trouble({"NameTaken", "NotOurs",
                    fmt::format("PVC {0} exists and does not belong to this RedisCluster. If nothing needs it: {1} "
                                "delete pvc {0}",
                                name, kubectl_in(cluster))});
  } else {
    upkeep.failed(made.error());
  }
  return false;
}

void keep_successor(Upkeep& upkeep, InstanceId place, const json& pod) {
  const RedisCluster& cluster = upkeep.cluster;
  if (is_being_deleted(pod) || !upkeep.may_use(kube::kPods, pod)) return;
  if (const std::string& phase = string_at(pod, {"status", "phase"}); phase == "Failed" || phase == "Succeeded") {
    upkeep.remove(kube::kPods, pod);
    return;
  }
  // A StatefulSet adopts a pod that has its labels and no owner.
  const auto set = upkeep.objects.sets.find(place.shard);
  const bool joins_set = set != upkeep.objects.sets.end() && place.ordinal < replicas_of(*set->second);
  json wanted = {{"labels", labels_of(cluster)}, {"annotations", {{kOwnerAnnotation, cluster.uid}}}};
  wanted["labels"][kShardLabel] = joins_set ? std::to_string(place.shard) : successor_label(place.shard);
  wanted["annotations"][kDefaultContainerAnnotation] = "node";
  add_metadata(wanted, extra_pod_metadata(cluster));
  json change = metadata_patch(pod.at("metadata"), wanted);
  const json owners = joins_set ? json() : owners_of_successor(cluster);
  if (member_at(pod, {"metadata", "ownerReferences"}).empty() != owners.empty() && upkeep.may_adopt())
    change["ownerReferences"] = owners;
  if (!change.empty()) upkeep.patch(kube::kPods, pod, {{"metadata", std::move(change)}});
}

}  // namespace

bool make_successor(Upkeep& upkeep, const json& set, InstanceId place, InstanceId replaced) {
  const StorageSpec storage = storage_for_new_sets(upkeep);
  json pod = successor_pod(upkeep.cluster, set, place, replaced, !storage.size.empty());
  if (!storage.size.empty() && !make_claim_of_successor(upkeep, claim_name_of(pod), place.shard, storage)) return false;
  return upkeep.create(kube::kPods, std::move(pod)) != nullptr;
}

void keep_successors(Upkeep& upkeep) {
  for (const auto& [place, pod] : upkeep.objects.pods) {
    if (is_successor(*pod)) keep_successor(upkeep, place, *pod);
  }
}

}  // namespace guccho::ops::kubernetes
