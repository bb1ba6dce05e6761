// What belongs to a cluster as a whole: its Secrets, Services and budgets. Made when missing, mended when somebody changed
// them, and never touched when they are somebody else's.
#pragma once

#include <memory>
#include <set>
#include <string>
#include <vector>

#include "operator/backend/backend.h"
#include "operator/backend/kubernetes/copies.h"

namespace guccho::ops::kubernetes {

class Belongings {
 public:
  Belongings(kube::Client& client, const Copies& copies, const RedisCluster& cluster, const CallContext& call)
      : client_(client), copies_(copies), cluster_(cluster), call_(call) {}

  // Everything once. The first error of the API server ends it; what is wrong with the resource or with what it names is a
  // trouble, and the rest goes on.
  Answer maintain();
  const std::vector<Trouble>& troubles() const { return troubles_; }

  // The names of what maintain() found or stored as it shall be. The copies show it a moment later.
  const std::set<std::string>& kept() const { return kept_; }

  // For the nodes' admin service; null until maintain() made them.
  static std::shared_ptr<const AdminCredentials> credentials(const Copies& copies, const RedisCluster& cluster);
  // Why no node may be started yet; empty: all that it needs is there, by the copies or by what maintain() kept.
  static std::string missing(const Copies& copies, const std::set<std::string>& kept, const RedisCluster& cluster);

 private:
  // What a step of it says: an error of the API server, or nothing. Troubles are no errors.
  using Done = kube::ApiResult<void>;

  Done keep(const kube::ResourceKind& kind, const kube::Reflector& copy, const json& wanted);
  Done keep_password();
  Done keep_certificates();
  Done keep_budgets();
  Done keep_claims();
  Done drop_old_configurations();
  kube::ApiResult<std::optional<std::string>> password();
  kube::ApiResult<std::optional<std::string>> own_password();
  void trouble(const char* type, const char* reason, std::string message);
  kube::ApiResult<kube::Object> own_secret(const std::string& name) const;

  kube::Client& client_;
  const Copies& copies_;
  const RedisCluster& cluster_;
  const CallContext& call_;
  std::vector<Trouble> troubles_;
  std::set<std::string> kept_;
};

}  // namespace guccho::ops::kubernetes
