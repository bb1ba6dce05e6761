// The former size is an annotation, since a shard may have more pods than the spec says, and any of them may have data.
#include "operator/backend/kubernetes/hibernation.h"

#include "operator/backend/kubernetes/cluster_objects.h"
#include "operator/backend/kubernetes/json_path.h"
#include "operator/backend/kubernetes/naming.h"
#include "operator/backend/kubernetes/successors.h"

namespace guccho::ops::kubernetes {
namespace {

// No other pod keeps the data in memory, so the kubelet must not cut a long save short.
constexpr int kLastSaveSeconds = 3600;

json scaling_patch(const json& set, int replicas, const json& awake_size) {
  return {{"metadata",
           {{"uid", object_uid(set)},
            {"resourceVersion", kube::version_of(set)},
            {"annotations", {{kAwakeSizeAnnotation, awake_size}}}}},
          {"spec", {{"replicas", replicas}}}};
}

}  // namespace

// The first deletion of a pod sets its grace period, so the pods are deleted before the StatefulSet's controller does
// that. The dry run keeps a refused change from restarting them in each round.
Answer hibernate_set(kube::Client& client, const json& set, const std::vector<kube::Object>& pods,
                     const CallContext& call) {
  if (awake_size_of(set)) return Answer::accepted();
  const ObjectKey key = kube::key_of(set);
  json change = scaling_patch(set, 0, std::to_string(replicas_of(set)));
  const auto tried = client.call({.method = kube::Method::kPatch,
                                  .path = kube::kStatefulSets.path(key.namespace_name) + "/" + key.name,
                                  .query = {{"dryRun", "All"}},
                                  .body = change,
                                  .content_type = "application/merge-patch+json"},
                                 call);
  if (!tried && !tried.error().text.contains("dry run")) return kube::answer_of(tried.error());
  for (const kube::Object& pod : pods) {
    if (!member_at(node_status_in(*pod), {"state"}).contains("running") && !is_successor(*pod)) continue;
    const auto removed = client.remove(kube::kPods, kube::key_of(*pod),
                                       {.uid = object_uid(*pod), .grace_seconds = kLastSaveSeconds}, call);
    if (!removed && removed.error().kind != kube::Failure::kNotFound) return kube::answer_of(removed.error());
  }
  change["metadata"].erase("resourceVersion");  // the deletions have changed the StatefulSet's status
  const auto scaled = client.patch(kube::kStatefulSets, key, change, call);
  return scaled ? Answer::accepted() : kube::answer_of(scaled.error());
}

Answer wake_set(kube::Client& client, const json& set, const CallContext& call) {
  const std::optional<int> size = awake_size_of(set);
  if (!size) return Answer::accepted();
  const auto scaled = client.patch(kube::kStatefulSets, kube::key_of(set), scaling_patch(set, *size, nullptr), call);
  return scaled ? Answer::accepted() : kube::answer_of(scaled.error());
}

}  // namespace guccho::ops::kubernetes
