// The RedisCluster resources of the Kubernetes API.
#pragma once

#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <string>
#include <vector>

#include "operator/backend/kubernetes/api/client.h"
#include "operator/backend/kubernetes/api/reflector.h"
#include "operator/backend/resources.h"

namespace guccho::ops::kube {

// Reads come from a copy (see Reflector), writes go to the API server.
class KubernetesStore final : public ResourceStore {
 public:
  // The client must outlive it. No namespaces: all.
  explicit KubernetesStore(Client& client, std::vector<std::string> namespaces = {});
  ~KubernetesStore() override;

  // An error only if no namespace can be read.
  Result<std::vector<ObjectKey>> list(const CallContext& call) override;
  Result<std::optional<RedisCluster>> get(const ObjectKey& key, const CallContext& call) override;
  Answer write_status(RedisCluster& cluster, const CallContext& call) override;
  std::unique_ptr<Subscription> watch(std::function<void(const ObjectKey&)> changed) override;

  // Something in the world of this resource changed (a pod, a StatefulSet): tells all who watch. Never waits.
  void touch(const ObjectKey& key);

  // The resource as the API server stores it, for owner references and events; null: none.
  Object object(const ObjectKey& key) const;

 private:
  class Watch;
  struct Watches;

  // Our own newest write, until the copy has it: it stands for the versions that it replaced.
  struct Written {
    std::set<std::string> replaced;
    Object object;
  };
  Object newest(const ObjectKey& key) const;

  // Checking a resource against its schema costs more than the rest of an idle round, so each version is parsed once.
  struct Parsed {
    Object object;
    std::shared_ptr<const RedisCluster> cluster;
  };
  std::shared_ptr<const RedisCluster> parsed(const ObjectKey& key, const Object& object);

  Client& client_;
  const std::vector<std::string> namespaces_;
  const std::shared_ptr<Watches> watches_;
  mutable std::mutex mutex_;  // guards written_ and parsed_
  mutable std::map<ObjectKey, Written> written_;
  std::map<ObjectKey, Parsed> parsed_;
  Reflector reflector_;  // last: its threads end first
};

}  // namespace guccho::ops::kube
