// The objects that carry one cluster's labels, as the operator's copies have them at one moment.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>

#include "operator/backend/kubernetes/api/reflector.h"
#include "operator/backend/kubernetes/copies.h"

namespace guccho::ops::kubernetes {

struct ClusterObjects {
  using ByName = std::map<std::string, kube::Object>;

  std::map<int, kube::Object> sets;         // by shard; only those that this RedisCluster owns
  std::map<InstanceId, kube::Object> pods;  // this and the following whoever owns them
  ByName secrets;
  ByName services;
  ByName budgets;
  ByName policies;
  std::optional<std::vector<kube::Object>> users;  // nothing: not known
  ByName claims;
  bool claims_known = false;  // only a cluster with volumes needs the right to list them

  // Differs when any of the objects was made, changed or removed.
  uint64_t fingerprint() const;
  std::vector<kube::Object> pods_of(int shard) const;
  // Those that have a pod or a StatefulSet, and those that the spec asks for.
  std::set<InstanceId> places(const RedisClusterSpec& spec) const;
};

ClusterObjects objects_of(const Copies& copies, const RedisCluster& cluster);

// Null: none of this name.
kube::Object find_named(const ClusterObjects::ByName& objects, const std::string& name);

int replicas_of(const json& set);
// The revision of a pod, or of a StatefulSet's template.
const std::string& revision_in(const json& pod);
const json& template_of(const json& set);
uint64_t term_in(const json& set);
bool is_ready(const json& pod);
bool is_scheduled(const json& pod);
// The status of the node's container in a pod.
const json& node_status_in(const json& pod);

}  // namespace guccho::ops::kubernetes
