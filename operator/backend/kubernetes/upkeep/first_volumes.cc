// Makes pods and claims as the StatefulSet's controller would, so that it takes them for its own.
#include "operator/backend/kubernetes/upkeep/first_volumes.h"

#include <algorithm>

#include "operator/backend/kubernetes/json_path.h"
#include "operator/backend/kubernetes/successors.h"
#include "operator/backend/kubernetes/volumes.h"

namespace guccho::ops::kubernetes {
namespace {

// The claim comes first, and the pod in the next pass.
void make_pod_with_claim(Upkeep& upkeep, const json& set, InstanceId place) {
  json pod = pod_of_set(set, place, /*has_claim=*/true);
  pod["metadata"]["ownerReferences"].push_back({{"apiVersion", kube::kStatefulSets.api_version()},
                                                {"kind", kube::kStatefulSets.kind},
                                                {"name", object_name(set)},
                                                {"uid", object_uid(set)},
                                                {"controller", true}});
  const Trouble refused{"PodNotCreated", "PodRefused", ""};
  if (const kube::Object claim = find_named(upkeep.objects.claims, claim_name_of(pod))) {
    if (!is_being_deleted(*claim)) upkeep.create(kube::kPods, std::move(pod), &refused);
    return;
  }
  json claim = set.at("spec").at("volumeClaimTemplates").at(0);
  claim.erase("status");
  claim["metadata"].update({{"name", claim_name_of(pod)}, {"namespace", upkeep.cluster.key.namespace_name}});
  upkeep.create(kube::kClaims, std::move(claim), &refused);
}

}  // namespace

void keep_pods_behind_claimless_ones(Upkeep& upkeep) {
  const ClusterObjects& objects = upkeep.objects;
  for (const auto& [shard, set] : objects.sets) {
    if (storage_of(*set).size.empty() || is_being_deleted(*set) || !objects.claims_known) continue;
    bool is_blocked = false;
    for (InstanceId place{shard, 0}; place.ordinal < replicas_of(*set); ++place.ordinal) {
      const auto pod = objects.pods.find(place);
      if (pod != objects.pods.end()) {
        is_blocked |= !mounts_its_claim(*pod->second);
      } else if (is_blocked && !has_outdated_claim_template(upkeep.cluster, *set)) {
        make_pod_with_claim(upkeep, *set, place);
      }
    }
    for (const auto& [place, pod] : objects.pods) {
      if (is_blocked && place.shard == shard && place.ordinal >= replicas_of(*set) && !is_successor(*pod))
        upkeep.remove(kube::kPods, *pod, "", /*any_version=*/true);
    }
  }
}

}  // namespace guccho::ops::kubernetes
