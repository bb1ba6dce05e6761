// A volume that was made by hand needs no StorageClass, and binds at once. So each cause waits a moment for that.
#include "operator/backend/kubernetes/upkeep/unbound_claims.h"

#include <fmt/format.h>

#include <algorithm>

#include "node/base/clock.h"
#include "operator/backend/kubernetes/json_path.h"
#include "operator/backend/kubernetes/volumes.h"
#include "operator/model/print.h"

namespace guccho::ops::kubernetes {
namespace {

// A cloud makes a disk in less time.
constexpr Millis kLongestProvisioning = std::chrono::minutes(1);

std::string ways_out(const RedisCluster& cluster) {
  const char* const other_class =
      "Set spec.persistence.storage.storageClassName to a class of `kubectl get storageclass`";
  if (!std::ranges::all_of(cluster.status.nodes, &std::string::empty, &NodeSummary::volume)) return other_class;
  return fmt::format("{}. To keep the keys in memory only, set spec.persistence.mode to none{}", other_class,
                     has_chosen_size(cluster) ? "" : " and remove spec.persistence.storage.size");
}

bool finds_no_volume(const json& pod) {
  const json& conditions = member_at(pod, {"status", "conditions"});
  return std::any_of(conditions.begin(), conditions.end(), [](const json& condition) {
    return string_at(condition, {"message"}).contains("available persistent volumes");
  });
}

std::optional<Trouble> cause_of_unbound_claim(Upkeep& upkeep, const json& claim, const json& pod, Millis age) {
  const auto trouble = [&](const char* type, const char* reason, const std::string& cause) {
    return Trouble{
        type, reason,
        fmt::format("PVC {} gets no volume, since {}. {}", object_name(claim), cause, ways_out(upkeep.cluster))};
  };
  const std::string name = storage_in_claim(claim).storage_class;
  if (name.empty())
    return trouble("PersistenceUnavailable", "NoDefaultClass", "Kubernetes has no default StorageClass");
  const auto found = upkeep.parts.client.get(kube::kStorageClasses, {"", name}, upkeep.call);
  if (!found && found.error().kind == kube::Failure::kNotFound)
    return trouble("StorageUnchanged", "ClassNotFound", "there is no StorageClass " + name);
  const std::string& provisioner =
      string_at(claim, {"metadata", "annotations", "volume.kubernetes.io/storage-provisioner"});
  if (age < kLongestProvisioning || (provisioner.empty() && !finds_no_volume(pod))) return std::nullopt;
  return trouble("PersistenceUnavailable", "NotProvisioned",
                 provisioner.empty()
                     ? fmt::format("StorageClass {} has no free volume", name)
                     : fmt::format("the provisioner {} of StorageClass {} has made none", provisioner, name));
}

}  // namespace

void name_unbound_claims(Upkeep& upkeep) {
  constexpr int kMostClaimsAsked = 3;
  int asked = 0;
  for (const auto& [place, pod] : upkeep.objects.pods) {
    const kube::Object claim =
        mounts_its_claim(*pod) ? find_named(upkeep.objects.claims, claim_name_of(*pod)) : nullptr;
    if (!claim || !was_never_bound(*claim) || is_being_deleted(*claim) || upkeep.stopped()) continue;
    const auto made = parse_time(string_at(*claim, {"metadata", "creationTimestamp"}));
    if (!made) continue;
    const Millis age = wall_now() - *made;
    const bool is_young = age < upkeep.parts.options.pod_patience;
    upkeep.again(is_young ? Upkeep::Due::kNextRound : Upkeep::Due::kLater);
    if (is_young || ++asked > kMostClaimsAsked) continue;
    if (auto cause = cause_of_unbound_claim(upkeep, *claim, *pod, age)) return upkeep.trouble(std::move(*cause));
  }
}

}  // namespace guccho::ops::kubernetes
