// The kinds of the Kubernetes API that the operator works with, as data, and the paths that they are found under.
#pragma once

#include <string>
#include <string_view>

namespace guccho::ops::kube {

struct ResourceKind {
  std::string_view group;  // empty: the core group
  std::string_view version;
  std::string_view kind;
  std::string_view plural;
  bool namespaced = true;

  std::string api_version() const;  // "apps/v1", or "v1" for the core group
  // Of all objects, or those of one namespace: "/apis/apps/v1/namespaces/shop/statefulsets".
  std::string path(std::string_view namespace_name = {}) const;
  friend bool operator==(const ResourceKind&, const ResourceKind&) = default;
};

inline constexpr ResourceKind kRedisClusters{"guccho.io", "v1", "RedisCluster", "redisclusters"};
inline constexpr ResourceKind kRedisUsers{"guccho.io", "v1", "RedisUser", "redisusers"};
inline constexpr ResourceKind kRedisBackups{"guccho.io", "v1", "RedisBackup", "redisbackups"};
inline constexpr ResourceKind kRedisBackupStores{"guccho.io", "v1", "RedisBackupStore", "redisbackupstores"};
inline constexpr ResourceKind kJobs{"batch", "v1", "Job", "jobs"};
inline constexpr ResourceKind kNetworkPolicies{"networking.k8s.io", "v1", "NetworkPolicy", "networkpolicies"};
inline constexpr ResourceKind kStatefulSets{"apps", "v1", "StatefulSet", "statefulsets"};
inline constexpr ResourceKind kPods{"", "v1", "Pod", "pods"};
inline constexpr ResourceKind kServices{"", "v1", "Service", "services"};
inline constexpr ResourceKind kClaims{"", "v1", "PersistentVolumeClaim", "persistentvolumeclaims"};
inline constexpr ResourceKind kSecrets{"", "v1", "Secret", "secrets"};
inline constexpr ResourceKind kConfigMaps{"", "v1", "ConfigMap", "configmaps"};
inline constexpr ResourceKind kEvents{"", "v1", "Event", "events"};
inline constexpr ResourceKind kNodes{"", "v1", "Node", "nodes", /*namespaced=*/false};
inline constexpr ResourceKind kNamespaces{"", "v1", "Namespace", "namespaces", /*namespaced=*/false};
inline constexpr ResourceKind kStorageClasses{"storage.k8s.io", "v1", "StorageClass", "storageclasses",
                                              /*namespaced=*/false};
inline constexpr ResourceKind kDisruptionBudgets{"policy", "v1", "PodDisruptionBudget", "poddisruptionbudgets"};
inline constexpr ResourceKind kLeases{"coordination.k8s.io", "v1", "Lease", "leases"};

}  // namespace guccho::ops::kube
