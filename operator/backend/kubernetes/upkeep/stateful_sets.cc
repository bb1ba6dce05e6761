// Adopts, puts back and renders StatefulSets.
#include "operator/backend/kubernetes/upkeep/stateful_sets.h"

#include <algorithm>

#include "node/base/crc.h"
#include "operator/backend/kubernetes/json_path.h"
#include "operator/backend/kubernetes/metadata.h"
#include "operator/backend/kubernetes/naming.h"
#include "operator/backend/kubernetes/pods.h"
#include "operator/backend/kubernetes/rendering.h"
#include "operator/backend/kubernetes/resizing.h"
#include "operator/backend/kubernetes/successors.h"
#include "operator/backend/kubernetes/upkeep/claims.h"
#include "operator/backend/kubernetes/upkeep/revisions.h"
#include "operator/backend/kubernetes/volumes.h"

namespace guccho::ops::kubernetes {
namespace {

bool names_image_user(const json& pod) {
  return member_at(pod, {"spec", "securityContext", "runAsUser"}) == kImageUser;
}

// Nodes that were allowed to run as the image's user keep it, since their files belong to it.
std::optional<PodUser> user_of_pods(Upkeep& upkeep, const json* present, const json* pod) {
  const bool had_pods = !upkeep.objects.pods.empty() || !upkeep.cluster.status.nodes.empty();
  const auto names_user = [](const auto& set) { return names_image_user(template_of(*set.second)); };
  if (had_pods && ((pod && names_image_user(*pod)) || (present && names_image_user(template_of(*present))) ||
                   std::ranges::any_of(upkeep.objects.sets, names_user))) {
    return PodUser::kOfImage;
  }
  if (upkeep.stopped()) return std::nullopt;
  const auto chooses = upkeep.parts.platform.chooses_users(upkeep.call);
  if (chooses) return *chooses ? PodUser::kOfPlatform : PodUser::kOfImage;
  upkeep.stop(kube::answer_of(chooses.error()));
  return std::nullopt;
}

// `present` with all of `wanted` that Kubernetes lets change.
json changed_set(const json& present, const json& wanted) {
  json out = present;
  json metadata = metadata_patch(present.at("metadata"), wanted.at("metadata"));
  if (member_at(present, {"metadata", "ownerReferences"}).empty() &&
      wanted.at("metadata").contains("ownerReferences")) {
    metadata["ownerReferences"] = wanted.at("metadata").at("ownerReferences");
  }
  out["metadata"].merge_patch(metadata);
  json& spec = out["spec"];
  for (const char* field : {"replicas", "template", "updateStrategy"}) spec[field] = wanted.at("spec").at(field);
  // Their defaults are right: claims outlive the StatefulSet, and ordinals begin at 0.
  for (const char* field : {"persistentVolumeClaimRetentionPolicy", "ordinals", "minReadySeconds"}) spec.erase(field);
  const json& restarted = member_at(template_of(present), {"metadata", "annotations", kRestartedAtAnnotation});
  if (!restarted.is_null()) spec["template"]["metadata"]["annotations"][kRestartedAtAnnotation] = restarted;
  return out;
}

// The operator's upgrade changes no template. So one without the resource's labels gets them only with its next
// revision, or while a pod is missing, which admission may refuse for the lack of a label.
bool template_gets_labels(const Upkeep& upkeep, int shard, const json& set, const std::string& revision) {
  return revision != revision_in(template_of(set)) || !upkeep.cluster.annotations.empty() ||
         member_at(template_of(set), {"metadata", "annotations"}).contains(kAddedLabelsAnnotation) ||
         std::cmp_less(upkeep.objects.pods_of(shard).size(), replicas_of(set));
}

uint64_t checksum_of_set(const json& set) {
  uint64_t sum = crc64(0, set.at("spec").dump());
  for (const char* field : {"uid", "labels", "annotations", "ownerReferences"}) {
    sum = crc64(sum, member_at(set, {"metadata", field}).dump());
  }
  return sum;
}

// Defaults and admission make a stored template differ from the rendered one. So the API server compares them: it
// stores nothing for a write without a difference. The checksum spares the next such write.
void keep_set(Upkeep& upkeep, int shard, const json& set) {
  if (is_being_deleted(set)) return;
  const std::string& revision = revision_in(template_of(set));
  auto source = source_of(upkeep, revision);
  if (source && refusal_of_source(*source, std::nullopt, upkeep.objects, upkeep.parts.options)) source.reset();
  auto wanted = render_set(upkeep, source.value_or(upkeep.cluster), shard, replicas_of(set), revision, &set);
  if (!wanted) return;
  if (!source) {
    json& pod = (*wanted)["spec"]["template"] = template_of(set);
    pod["metadata"]["labels"].update(labels_of(upkeep.cluster));
    pod["metadata"]["annotations"][kOwnerAnnotation] = upkeep.cluster.uid;
  }
  const auto checksum = [&](const json& stored) { return crc64(checksum_of_set(stored), template_of(*wanted).dump()); };
  const bool labelled = wanted->at("metadata") == set.at("metadata");
  if (*wanted == set || (labelled && upkeep.memory.checked_sets[shard] == checksum(set))) return;
  if (const kube::Object stored = upkeep.replace(kube::kStatefulSets, *wanted)) {
    upkeep.memory.checked_sets[shard] = checksum(*stored);
  }
}

// As after `kubectl delete statefulset --cascade=orphan`. Pods that still name an owner are being deleted with it.
void make_set_for_pods(Upkeep& upkeep, int shard) {
  int size = 0;
  for (const auto& [place, pod] : upkeep.objects.pods) {
    if (place.shard != shard || is_being_deleted(*pod) || is_successor(*pod)) continue;
    if (!member_at(*pod, {"metadata", "ownerReferences"}).empty()) return;
    size = place.ordinal + 1;
  }
  if (size == 0 || !upkeep.may_adopt()) return;
  // The copy of a pod need not have its whole spec.
  const kube::Object highest =
      upkeep.find(kube::kPods, {}, pod_name(upkeep.cluster.key.name, {shard, size - 1})).value_or(nullptr);
  if (!highest) return;
  restore_release(upkeep, *highest);
  const std::string of_pod = last_asked_revision(*highest);
  const std::string revision = source_of(upkeep, of_pod) ? of_pod : revision_of(upkeep.cluster);
  const auto source = source_of(upkeep, revision);
  if (refusal_of_source(upkeep, *source) || !keep_configuration(upkeep, revision, source)) return;
  if (auto wanted = render_set(upkeep, *source, shard, size, revision, nullptr, highest.get())) {
    upkeep.create(kube::kStatefulSets, std::move(*wanted));
  }
}

// For a shard whose StatefulSet is not among this cluster's.
void recover_set(Upkeep& upkeep, int shard) {
  const RedisCluster& cluster = upkeep.cluster;
  const auto found = upkeep.find(kube::kStatefulSets, {}, shard_name(cluster.key.name, shard));
  if (!found) return;
  const bool taken = *found && !is_being_deleted(**found) && !upkeep.may_use(kube::kStatefulSets, **found);
  if (!*found) {
    make_set_for_pods(upkeep, shard);
  } else if (!taken && !is_being_deleted(**found)) {
    if (ownership_of(**found, cluster) == Ownership::kOrphan) restore_release(upkeep, template_of(**found));
    keep_set(upkeep, shard, **found);
  }
  const bool wanted = shard < std::max(cluster.spec.primaries, cluster.status.shards);
  if (!upkeep.stopped() && !(taken && wanted)) upkeep.memory.taken_shards.erase(shard);
}

}  // namespace

std::optional<json> render_set(Upkeep& upkeep, const RedisCluster& source, int shard, int size,
                               const std::string& revision, const json* present, const json* pod) {
  const auto user = user_of_pods(upkeep, present, pod);
  if (!user) return std::nullopt;
  RedisCluster as_made = source;
  StorageSpec& storage = as_made.spec.persistence.storage;
  storage = present ? storage_of(*present) : storage_for_new_sets(upkeep, pod);
  json set = stateful_set(as_made, shard, size, revision, *user);
  hide_owner_if_protected(set["metadata"], upkeep.cluster);
  add_metadata(set["metadata"], extra_metadata(upkeep.cluster));
  const uint64_t term = std::max(upkeep.memory.term.value, present ? term_in(*present) : 0);
  set["metadata"]["annotations"][kTermAnnotation] = std::to_string(term);
  if (!present || template_gets_labels(upkeep, shard, *present, revision)) {
    add_metadata(set["spec"]["template"]["metadata"], inherited_by_pods(upkeep.cluster));
  }
  if (present) return changed_set(*present, set);
  set["metadata"]["annotations"][kLeaseAnnotation] = upkeep.parts.options.lease;
  if (!storage.size.empty()) annotate_claim_template(set["spec"]["volumeClaimTemplates"][0], upkeep.cluster, storage);
  return set;
}

void keep_stateful_sets(Upkeep& upkeep) {
  std::set<int> lacking = upkeep.memory.taken_shards;
  for (const auto& [place, pod] : upkeep.objects.pods) {
    if (!is_being_deleted(*pod)) lacking.insert(place.shard);
  }
  for (const auto& [shard, set] : upkeep.objects.sets) {
    lacking.erase(shard);
    upkeep.memory.taken_shards.erase(shard);
    keep_set(upkeep, shard, *set);
  }
  for (const int shard : lacking) recover_set(upkeep, shard);
}

}  // namespace guccho::ops::kubernetes
