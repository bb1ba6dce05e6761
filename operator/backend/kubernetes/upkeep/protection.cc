// The deletion of a CRD skips admission, so a protected cluster's objects have no owner reference. The chart's
// deletion-protection.yaml has the policy, which also refuses while status.ownerless is set: a deletion
// would then leave objects behind, and one with --cascade=orphan would take those that get their owner afterwards.
#include "operator/backend/kubernetes/upkeep/protection.h"

#include <algorithm>

#include "node/base/clock.h"
#include "operator/backend/kubernetes/json_path.h"
#include "operator/backend/kubernetes/metadata.h"
#include "operator/backend/kubernetes/naming.h"
#include "operator/backend/kubernetes/pods.h"
#include "operator/backend/kubernetes/rendering.h"
#include "operator/backend/kubernetes/volumes.h"

namespace guccho::ops::kubernetes {
namespace {

// The policy refuses a dry run that writes this text into the status. So the operator needs no right to delete.
constexpr const char* kPolicyProbe = "guccho-deletion-protection-probe";
constexpr Millis kPolicyAnswerKept = std::chrono::minutes(1);

bool has_hidden_owner(const json& object, const RedisCluster& cluster) {
  return string_at(object, {"metadata", "annotations", kOwnerAnnotation}) == cluster.uid;
}

void visit_objects(const ClusterObjects& objects, const auto& visit) {
  const auto visit_all = [&](const kube::ResourceKind& kind, const auto& of_kind) {
    for (const auto& [name, object] : of_kind) visit(kind, *object);
  };
  visit_all(kube::kStatefulSets, objects.sets);
  visit_all(kube::kSecrets, objects.secrets);
  visit_all(kube::kServices, objects.services);
  visit_all(kube::kDisruptionBudgets, objects.budgets);
  visit_all(kube::kNetworkPolicies, objects.policies);
}

// Returns whether the object had to change.
bool keep_owner(Upkeep& upkeep, const kube::ResourceKind& kind, const json& object) {
  const RedisCluster& cluster = upkeep.cluster;
  json metadata = object.at("metadata");
  json owners = metadata.value("ownerReferences", json::array());
  json change = {{"resourceVersion", kube::version_of(object)}};
  if (hide_owner_if_protected(metadata, cluster)) {
    change["annotations"][kOwnerAnnotation] = cluster.uid;
    change["ownerReferences"] = metadata.value("ownerReferences", json());
  } else if (!cluster.spec.deletion_protection && has_hidden_owner(object, cluster)) {
    if (!upkeep.may_adopt()) return true;
    std::erase_if(owners.get_ref<json::array_t&>(),
                  [&](const json& owner) { return string_at(owner, {"uid"}) == cluster.uid; });
    owners.push_back(metadata_of(cluster, "").at("ownerReferences").at(0));
    change["annotations"][kOwnerAnnotation] = nullptr;
    change["ownerReferences"] = std::move(owners);
  } else {
    return false;
  }
  upkeep.patch(kind, object, {{"metadata", std::move(change)}});
  return true;
}

bool keep_owners(Upkeep& upkeep) {
  bool changes = false;
  visit_objects(upkeep.objects, [&](const kube::ResourceKind& kind, const json& object) {
    changes |= keep_owner(upkeep, kind, object);
  });
  for (const auto& [name, claim] : upkeep.objects.claims) {
    const std::optional<json> change = ownership_patch(upkeep.cluster, *claim);
    changes |= change.has_value();
    if (change && upkeep.cluster.spec.paused && upkeep.may_adopt()) upkeep.patch(kube::kClaims, *claim, *change);
  }
  return changes;
}

void ask_for_policy(Upkeep& upkeep) {
  UpkeepMemory& memory = upkeep.memory;
  if (memory.policy_asked_at && monotonic_now() - *memory.policy_asked_at < kPolicyAnswerKept) return;
  const ObjectKey& key = upkeep.cluster.key;
  const kube::Object stored = upkeep.parts.store.object(key);
  if (!stored || upkeep.stopped()) return;
  json probe = *stored;
  probe["status"]["selector"] = kPolicyProbe;
  const auto reply =
      upkeep.parts.client.call({.method = kube::Method::kPut,
                                .path = kube::kRedisClusters.path(key.namespace_name) + "/" + key.name + "/status",
                                .query = {{"dryRun", "All"}},
                                .body = std::move(probe)},
                               upkeep.call);
  if (!reply && !reply.error().text.contains(kPolicyProbe)) return upkeep.failed(reply.error());
  memory.has_deletion_policy = !reply;
  memory.policy_asked_at = monotonic_now();
}

}  // namespace

bool lacks_owners(const ClusterObjects& objects, const RedisCluster& cluster) {
  bool lacks = std::ranges::any_of(
      objects.claims, [&](const auto& claim) { return ownership_patch(cluster, *claim.second).has_value(); });
  visit_objects(objects,
                [&](const kube::ResourceKind&, const json& object) { lacks |= has_hidden_owner(object, cluster); });
  return lacks;
}

void keep_protection(Upkeep& upkeep) {
  if (upkeep.cluster.spec.paused && !upkeep.cluster.status.ownerless) return;
  const bool changes_owners = keep_owners(upkeep);
  if (!upkeep.cluster.spec.deletion_protection) return;
  ask_for_policy(upkeep);
  if (!upkeep.memory.policy_asked_at) return;
  if (!upkeep.memory.has_deletion_policy) {
    upkeep.again(Upkeep::Due::kLater);
    upkeep.trouble({"DeletionUnprotected", "NoPolicy",
                    "no admission policy refuses the deletion of this resource. The operator's chart installs one, "
                    "which needs Kubernetes 1.30. A deletion would leave the nodes running"});
  } else if (!changes_owners) {
    upkeep.trouble({"DeletionProtected", "Protected", "an admission policy refuses the deletion of this resource"});
  }
}

}  // namespace guccho::ops::kubernetes
