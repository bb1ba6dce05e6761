// Picks one cluster's objects from the copies, and reads their common fields.
#include "operator/backend/kubernetes/cluster_objects.h"

#include <algorithm>
#include <charconv>

#include "node/base/crc.h"
#include "operator/backend/kubernetes/json_path.h"
#include "operator/backend/kubernetes/metadata.h"
#include "operator/backend/kubernetes/naming.h"

namespace guccho::ops::kubernetes {
namespace {

ClusterObjects::ByName labelled_in(const kube::Reflector& copy, const ObjectKey& cluster) {
  ClusterObjects::ByName out;
  for (const kube::Object& object : copy.with_label(cluster.namespace_name, cluster.name)) {
    if (has_cluster_labels(*object, cluster.name)) out[object_name(*object)] = object;
  }
  return out;
}

}  // namespace

uint64_t ClusterObjects::fingerprint() const {
  uint64_t sum = claims_known ? 1 : 0;
  const auto add = [&](const auto& objects) {
    for (const auto& [key, object] : objects) {
      sum = crc64(crc64(sum, object_uid(*object)), string_at(*object, {"metadata", "resourceVersion"}));
    }
  };
  add(sets);
  add(pods);
  for (const ByName* objects : {&secrets, &services, &budgets, &policies, &claims}) add(*objects);
  for (const kube::Object& user : users.value_or(std::vector<kube::Object>()))
    sum = crc64(sum, kube::version_of(*user));
  return sum;
}

std::vector<kube::Object> ClusterObjects::pods_of(int shard) const {
  std::vector<kube::Object> out;
  for (auto at = pods.lower_bound({shard, 0}); at != pods.end() && at->first.shard == shard; ++at) {
    out.push_back(at->second);
  }
  return out;
}

std::set<InstanceId> ClusterObjects::places(const RedisClusterSpec& spec) const {
  std::set<InstanceId> out;
  const auto add = [&](int shard, int size) {
    for (int ordinal = 0; ordinal < size; ++ordinal) out.insert({shard, ordinal});
  };
  for (int shard = 0; shard < spec.primaries; ++shard) add(shard, spec.shard_size());
  // A person may have scaled a StatefulSet to any size.
  for (const auto& [shard, set] : sets) add(shard, std::min(replicas_of(*set), spec.shard_size() + 1));
  for (const auto& [place, pod] : pods) out.insert(place);
  return out;
}

ClusterObjects objects_of(const Copies& copies, const RedisCluster& cluster) {
  ClusterObjects out;
  for (const kube::Object& set : copies.stateful_sets(cluster)) {
    if (const auto shard = number_after(cluster.key.name, object_name(*set))) out.sets[*shard] = set;
  }
  for (const auto& [name, pod] : labelled_in(copies.pods(), cluster.key)) {
    if (const auto place = place_of_pod(cluster.key.name, name)) out.pods[*place] = pod;
  }
  out.secrets = labelled_in(copies.secrets(), cluster.key);
  out.services = labelled_in(copies.services(), cluster.key);
  out.budgets = labelled_in(copies.budgets(), cluster.key);
  out.policies = labelled_in(copies.policies(), cluster.key);
  out.users = copies.users(cluster.key);
  out.claims_known = copies.claims_are_fresh(cluster.key).has_value();
  for (json& claim : copies.claims(cluster.key)) {
    const std::string name = object_name(claim);
    out.claims[name] = kube::object_of(std::move(claim));
  }
  return out;
}

kube::Object find_named(const ClusterObjects::ByName& objects, const std::string& name) {
  const auto found = objects.find(name);
  return found == objects.end() ? nullptr : found->second;
}

int replicas_of(const json& set) {
  return set.at("spec").value("replicas", 1);
}

const std::string& revision_in(const json& pod) {
  return string_at(pod, {"metadata", "annotations", kRevisionAnnotation});
}

const json& template_of(const json& set) {
  return member_at(set, {"spec", "template"});
}

uint64_t term_in(const json& set) {
  const std::string& digits = string_at(set, {"metadata", "annotations", kTermAnnotation});
  uint64_t term = 0;
  std::from_chars(digits.data(), digits.data() + digits.size(), term);
  return term;
}

bool is_ready(const json& pod) {
  const json& conditions = member_at(pod, {"status", "conditions"});
  return std::any_of(conditions.begin(), conditions.end(), [](const json& each) {
    return string_at(each, {"type"}) == "Ready" && string_at(each, {"status"}) == "True";
  });
}

bool is_scheduled(const json& pod) {
  return !string_at(pod, {"spec", "nodeName"}).empty();
}

const json& node_status_in(const json& pod) {
  static const json kNone;
  for (const json& status : member_at(pod, {"status", "containerStatuses"})) {
    if (string_at(status, {"name"}) == "node") return status;
  }
  return kNone;
}

}  // namespace guccho::ops::kubernetes
