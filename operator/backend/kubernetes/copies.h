// The operator's copies of the objects that clusters consist of, kept fresh by watches.
#pragma once

#include <functional>
#include <mutex>
#include <string>
#include <vector>

#include "operator/backend/kubernetes/api/reflector.h"
#include "operator/backend/kubernetes/observation.h"

namespace guccho::ops::kubernetes {

class Copies {
 public:
  // `changed` is called, from threads of the watches, with the name of a cluster in whose world something happened.
  Copies(kube::Client& client, const std::vector<std::string>& namespaces, std::function<void(const ObjectKey&)> changed);

  // An error when something may be missing here: then absence means nothing.
  Status fresh() const;

  // Those of this very RedisCluster, by its uid.
  std::vector<kube::Object> stateful_sets(const RedisCluster& cluster) const;
  Objects objects(const RedisCluster& cluster) const;
  // By name: a cluster takes over the claims that an earlier one of its name left.
  std::vector<json> claims(const ObjectKey& cluster) const;
  // Only a cluster with volumes needs the right to list claims.
  Status claims_are_fresh() const { return claims_.fresh(); }
  // With what the cluster's status tells of pods that are gone.
  History history(const RedisCluster& cluster, const Objects& objects);

  const kube::Reflector& secrets() const { return secrets_; }
  const kube::Reflector& services() const { return services_; }
  const kube::Reflector& budgets() const { return budgets_; }
  const kube::Reflector& pods() const { return pods_; }

 private:
  void ask_machines(const std::vector<std::string>& machines);

  kube::Client& client_;
  const std::function<void(const ObjectKey&)> changed_;
  std::mutex mutex_;
  History history_;       // guarded by mutex_
  UnixMillis asked_{};    // when the machines' Leases were last read; guarded by mutex_
  kube::Reflector stateful_sets_;
  kube::Reflector secrets_;
  kube::Reflector services_;
  kube::Reflector budgets_;
  kube::Reflector claims_;
  kube::Reflector machines_;
  kube::Reflector pods_;
};

UnixMillis wall_clock();

// Whether this object belongs to this very RedisCluster, and not to an earlier one of its name or to anybody else.
bool owned_by(const json& object, const RedisCluster& cluster);
// The cluster that an object's labels name.
ObjectKey cluster_of(const json& object);

}  // namespace guccho::ops::kubernetes
