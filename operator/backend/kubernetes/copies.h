// The operator's copies of the objects that clusters consist of, kept fresh by watches.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <string>
#include <vector>

#include "operator/backend/kubernetes/api/reflector.h"
#include "operator/backend/kubernetes/observation.h"

namespace guccho::ops::kubernetes {

class Copies {
 public:
  // `changed` is called, from threads of the watches, with the name of a cluster in whose world something happened.
  Copies(kube::Client& client, const std::vector<std::string>& namespaces,
         std::function<void(const ObjectKey&)> changed);

  // An error when something may be missing in this cluster's namespace: then absence means nothing.
  Status fresh(const ObjectKey& cluster) const;

  // Those of this very RedisCluster, by its uid.
  std::vector<kube::Object> stateful_sets(const RedisCluster& cluster) const;
  Objects objects(const RedisCluster& cluster) const;
  // By name: a cluster takes over the claims that an earlier one of its name left.
  std::vector<json> claims(const ObjectKey& cluster) const;
  // Only a cluster with volumes needs the right to list claims.
  Status claims_are_fresh(const ObjectKey& cluster) const { return claims_.fresh(cluster.namespace_name); }
  // With what the cluster's status tells of pods that are gone.
  History history(const RedisCluster& cluster, const Objects& objects);

  // Each is indexed by the cluster's name: see Reflector::with_label().
  const kube::Reflector& secrets() const { return secrets_; }
  const kube::Reflector& services() const { return services_; }
  const kube::Reflector& budgets() const { return budgets_; }
  const kube::Reflector& pods() const { return pods_; }
  // Only clusters that use these two need their CRD and the right to list them.
  const kube::Reflector& policies() const { return policies_; }
  // Those that the operator did not make, with only their names and selectors.
  const kube::Reflector& foreign_services() const { return foreign_services_; }
  const kube::Reflector& foreign_budgets() const { return foreign_budgets_; }
  // The RedisUsers that name this cluster, ascending by name. Nothing: not known.
  std::optional<std::vector<kube::Object>> users(const ObjectKey& cluster) const;

 private:
  using Machines = std::map<std::string, json>;
  struct ClusterRecord {
    History history;
    std::set<std::string> machines;  // of its pods and in its status: a change of one wakes the cluster
    UnixMillis used{};
  };
  struct MachineLease {
    std::string version;  // empty: it could not be read
    UnixMillis read{};
  };

  kube::ReflectorOptions options_for(const kube::ResourceKind& kind, const std::vector<std::string>& namespaces);
  kube::ReflectorOptions pod_options(const std::vector<std::string>& namespaces);
  kube::ReflectorOptions machine_options();
  kube::ReflectorOptions user_options(const std::vector<std::string>& namespaces);
  void wake_owners(const kube::Change& change);
  void machine_changed(const kube::Change& change);
  // These three need the lock.
  ClusterRecord& record_of(const ObjectKey& cluster) const;
  std::shared_ptr<const Machines> machines() const;
  std::vector<json> existing_pods(const RedisCluster& cluster) const;
  MachineLease lease_of(const std::string& machine);

  kube::Client& client_;
  const std::function<void(const ObjectKey&)> changed_;
  mutable std::mutex mutex_;  // guards the next four
  mutable std::map<ObjectKey, ClusterRecord> records_;
  mutable UnixMillis swept_{};                        // when unused records were last dropped
  mutable std::shared_ptr<const Machines> snapshot_;  // null: a Node changed since the last one was made
  std::map<std::string, MachineLease> leases_;        // by machine
  kube::Reflector stateful_sets_;
  kube::Reflector secrets_;
  kube::Reflector services_;
  kube::Reflector budgets_;
  kube::Reflector claims_;
  kube::Reflector policies_;
  kube::Reflector foreign_services_;
  kube::Reflector foreign_budgets_;
  kube::Reflector users_;
  kube::Reflector machines_;
  kube::Reflector pods_;
};

UnixMillis wall_clock();

// The cluster that an object's labels name.
ObjectKey cluster_of(const json& object);

}  // namespace guccho::ops::kubernetes
