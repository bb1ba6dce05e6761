// Clusters whose nodes are pods: a StatefulSet for each shard, and the backend's acts on them.
#pragma once

#include <map>
#include <mutex>
#include <set>
#include <string>
#include <vector>

#include "operator/backend/backend.h"
#include "operator/backend/kubernetes/api/client.h"
#include "operator/backend/kubernetes/api/store.h"
#include "operator/backend/kubernetes/copies.h"

namespace guccho::ops::kubernetes {

class KubernetesBackend final : public Backend {
 public:
  // No namespaces: all. The client and the store must outlive it.
  KubernetesBackend(kube::Client& client, kube::KubernetesStore& store, const std::vector<std::string>& namespaces);

  Result<World> observe(const RedisCluster& cluster, const CallContext& call) override;
  Answer accept_term(const RedisCluster& cluster, FencingTerm term, const CallContext& call) override;
  Answer maintain(const RedisCluster& cluster, const CallContext& call) override;
  Answer ensure_shard(const RedisCluster& cluster, int shard, int size, const std::string& revision,
                      const CallContext& call) override;
  Answer restart(const ObjectKey& cluster, InstanceId id, const Incarnation& incarnation,
                 const CallContext& call) override;
  Answer remove_highest(const ObjectKey& cluster, InstanceId highest, const Incarnation& incarnation,
                        const CallContext& call) override;
  Answer remove_shard(const ObjectKey& cluster, int shard, const CallContext& call) override;
  // Deletes a claim. An emptyDir goes with its pod.
  Answer release_storage(const ObjectKey& cluster, const std::string& storage_id, const std::string& evidence,
                         const CallContext& call) override;
  Answer grow_storage(const ObjectKey& cluster, int shard, uint64_t size, const CallContext& call) override;
  Answer set_roles(const ObjectKey& cluster, const std::map<InstanceId, Role>& roles, const CallContext& call) override;
  void emit(const ObjectKey& cluster, const Event& event) override;

 private:
  // What the acts on a cluster are based on: a change since then makes them a Conflict.
  struct Basis {
    std::map<int, kube::Object> shards;
    std::map<InstanceId, Incarnation> places;
    std::vector<Trouble> troubles;  // of the last maintain()
    std::set<std::string> kept;     // by it
    std::string refused_revision;   // whose pods the API server would not make
    std::string refusal;            // why
    FencingTerm term;
  };
  Basis basis_of(const ObjectKey& cluster);
  void change_basis(const ObjectKey& cluster, const std::function<void(Basis&)>& change);
  // Refused, and remembered for the status, when the API server would not make the pods that this StatefulSet wants.
  Answer check_pods(const ObjectKey& cluster, const json& wanted, const std::string& revision, const CallContext& call);
  // Stores the StatefulSet as changed; Conflict if it is not the one of the basis any more.
  Answer replace(const ObjectKey& cluster, int shard, json changed, const CallContext& call);

  kube::Client& client_;
  kube::KubernetesStore& store_;
  Copies copies_;
  std::mutex mutex_;
  std::map<ObjectKey, Basis> bases_;  // guarded by mutex_
};

}  // namespace guccho::ops::kubernetes
