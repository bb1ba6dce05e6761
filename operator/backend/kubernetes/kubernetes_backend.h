// Clusters whose nodes are pods: a StatefulSet for each shard, and the backend's acts on them.
#pragma once

#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "operator/backend/backend.h"
#include "operator/backend/kubernetes/api/client.h"
#include "operator/backend/kubernetes/api/store.h"
#include "operator/backend/kubernetes/copies.h"
#include "operator/backend/kubernetes/options.h"
#include "operator/backend/kubernetes/platform.h"
#include "operator/backend/kubernetes/user_secrets.h"

namespace guccho::ops::kubernetes {

class Upkeep;

class KubernetesBackend final : public Backend {
 public:
  // No namespaces: all. The client and the store must outlive it.
  KubernetesBackend(kube::Client& client, kube::KubernetesStore& store, const std::vector<std::string>& namespaces,
                    const KubernetesOptions& options = {});

  Status choose_persistence(RedisCluster& cluster) override;
  Result<World> observe(const RedisCluster& cluster, const CallContext& call) override;
  void take_charge(const RedisCluster& cluster, const CallContext& call) override;
  Answer restore_owners(const RedisCluster& cluster, const CallContext& call) override;
  Answer accept_term(const RedisCluster& cluster, FencingTerm term, const CallContext& call) override;
  // Calls the API server only when the resource or one of its objects changed, or a trouble stands. For a paused
  // cluster it only renews certificates.
  Answer maintain(const RedisCluster& cluster, const CallContext& call) override;
  Result<std::optional<SettingsRecord>> stored_settings(const RedisCluster& cluster, FencingTerm term,
                                                        const CallContext& call) override;
  SettingsSources settings_sources(const RedisCluster& cluster, const CallContext& call) override;
  Answer store_settings(const RedisCluster& cluster, const SettingsRecord& record, const CallContext& call) override;
  void report_users(const ObjectKey& cluster, const UserVerdicts& verdicts) override;
  Answer report_absent(const ObjectKey& cluster, const CallContext& call) override;
  Answer ensure_shard(const RedisCluster& cluster, int shard, int size, const std::string& revision,
                      const CallContext& call) override;
  Answer start_successor(const RedisCluster& cluster, InstanceId place, InstanceId replaced,
                         const CallContext& call) override;
  Answer resize(const RedisCluster& cluster, InstanceId id, const Incarnation& incarnation,
                const CallContext& call) override;
  Answer confirm_resize(const ObjectKey& cluster, InstanceId id, const Incarnation& incarnation,
                        const std::string& revision, const CallContext& call) override;
  // Refused when the API server would not make the successor of a pod that runs.
  Answer restart(const ObjectKey& cluster, InstanceId id, const Incarnation& incarnation,
                 const CallContext& call) override;
  Answer check_restart(const ObjectKey& cluster, InstanceId id, const CallContext& call) override;
  Answer remove_highest(const ObjectKey& cluster, InstanceId highest, const Incarnation& incarnation,
                        const CallContext& call) override;
  Answer remove_shard(const ObjectKey& cluster, int shard, const CallContext& call) override;
  // Deletes a claim. An emptyDir goes with its pod.
  Answer release_storage(const ObjectKey& cluster, const std::string& storage_id, const std::string& evidence,
                         const CallContext& call) override;
  Answer replace_volume(const RedisCluster& cluster, InstanceId id, const Incarnation& incarnation,
                        const std::string& volume, const CallContext& call) override;
  Answer hibernate(const ObjectKey& cluster, int shard, const CallContext& call) override;
  Answer wake(const ObjectKey& cluster, int shard, const CallContext& call) override;
  Answer set_roles(const ObjectKey& cluster, const std::map<InstanceId, Role>& roles, const CallContext& call) override;
  void emit(const ObjectKey& cluster, const Event& event) override;

 private:
  // All that is kept about one cluster between calls. Only that cluster's thread uses it.
  struct Basis;
  std::shared_ptr<Basis> basis_of(const ObjectKey& cluster);
  // A new one if the resource was deleted and made again.
  std::shared_ptr<Basis> basis_of(const RedisCluster& cluster);

  // Null: another run is in that place, or none.
  kube::Object pod_of_run(const ObjectKey& cluster, InstanceId id, const Incarnation& incarnation) const;
  Answer delete_pod(const json& pod, const CallContext& call);
  // Stores the shard's StatefulSet with this revision, unless no pod could be made from it.
  Answer give_revision(Upkeep& upkeep, Basis& basis, int shard, int size, const std::string& revision);
  // Refused, and remembered for the status, when the API server would not make a pod of `set` in the place of
  // `predecessor`. Without a predecessor a quota is no reason, since no pod is lost.
  Answer check_pods(Basis& basis, int shard, const json& set, const kube::Object& predecessor, const CallContext& call);
  // Stores the StatefulSet as changed; Conflict if it is not the one of the basis any more.
  Answer replace(Basis& basis, int shard, json changed, const CallContext& call);

  kube::Client& client_;
  kube::KubernetesStore& store_;
  const KubernetesOptions options_;
  Copies copies_;
  Platform platform_{client_};
  UserSecrets user_secrets_;
  std::mutex mutex_;
  std::map<ObjectKey, std::shared_ptr<Basis>> bases_;  // guarded by mutex_
};

}  // namespace guccho::ops::kubernetes
