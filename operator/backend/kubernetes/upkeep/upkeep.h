// One pass over a cluster's objects: the operator makes each again, puts it back or adopts it.
//
// The parts of a pass are the other files of this folder. They call the API server through Upkeep, which turns a
// refusal into a trouble, so that one object does not hold up the others. After a call without an answer, all further
// calls of the pass fail at once.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "operator/backend/kubernetes/api/store.h"
#include "operator/backend/kubernetes/cluster_objects.h"
#include "operator/backend/kubernetes/options.h"
#include "operator/backend/kubernetes/platform.h"
#include "operator/backend/kubernetes/user_secrets.h"
#include "operator/settings/sources.h"

namespace guccho::ops::kubernetes {

// The operator is the only writer of the record, so it reads the Secret once in each of its terms.
struct SettingsMemory {
  std::optional<FencingTerm> read_in;
  bool unread = false;  // the last attempt failed, so a pass could put an old password back
  std::optional<SettingsRecord> record;
  std::string home;  // see home.h
  UserVerdicts verdicts;
  uint64_t changes = 0;  // of the record and the verdicts
};

// The memory of earlier passes over one cluster. It lets the operator put back the exact content of a deleted object.
struct UpkeepMemory {
  FencingTerm term;
  SettingsMemory settings;
  std::optional<std::string> password;  // that the nodes have; empty: they have none
  KeyPair authority;
  std::map<std::string, RedisCluster> sources;  // by revision: the resource that it was rendered from
  std::map<std::string, std::string> claims;    // the uid of each name
  std::set<std::string> secrets;                // the last pass found or stored them, which the copies show later
  std::map<int, uint64_t> checked_sets;         // by shard: a checksum of the StatefulSet as stored and as wanted
  std::set<int> taken_shards;                   // their StatefulSet exists, and is not among this cluster's
  std::map<int, Instant> pod_missing_since;     // by shard
  std::set<int> refused_shards;                 // the API server refused their missing pod
  bool release_restored = false;
  bool has_deletion_policy = false;
  std::optional<Instant> policy_asked_at;
};

// They must outlive a pass.
struct UpkeepParts {
  kube::Client& client;
  kube::KubernetesStore& store;
  UserSecrets& user_secrets;
  Platform& platform;
  const KubernetesOptions& options;
};

class Upkeep {
 public:
  // When the next pass is due, unless an object or the resource changes before.
  enum class Due { kNever, kLater, kNextRound };

  Upkeep(const UpkeepParts& with, const RedisCluster& of, const ClusterObjects& seen, UpkeepMemory& known,
         const CallContext& limits)
      : parts(with), cluster(of), objects(seen), memory(known), call(limits) {}

  // All parts once. For a paused cluster it only renews certificates, and follows spec.deletionProtection.
  void run();

  Answer answer() const { return answer_; }
  Due due() const { return due_; }
  const std::vector<Trouble>& troubles() const { return troubles_; }

  // ---- For the parts ----

  const UpkeepParts parts;
  const RedisCluster& cluster;
  const ClusterObjects& objects;
  UpkeepMemory& memory;
  const CallContext& call;

  void trouble(Trouble trouble) { troubles_.push_back(std::move(trouble)); }
  void again(Due due) { due_ = std::max(due_, due); }
  // Ends the pass: all further calls fail.
  void stop(Answer answer);
  bool stopped() const { return stopped_; }
  void failed(const kube::ApiError& error);

  // From `copies` if it is there. Otherwise the API server is asked, since the object may be new or lack our labels.
  // Null: there is none. Nothing: unknown.
  std::optional<kube::Object> find(const kube::ResourceKind& kind, const ClusterObjects::ByName& copies,
                                   const std::string& name);
  // True for an object that is ours or may be adopted. Otherwise a trouble names the object.
  bool may_use(const kube::ResourceKind& kind, const json& object);
  // The RedisCluster is not being deleted, by the API server's own word. Kubernetes removes the owner from each child
  // for `kubectl delete --cascade=orphan`, and our copy of the resource may show the deletion only afterwards.
  bool may_adopt();

  // Makes `wanted`, or makes `present` like it, with the resource's labels. True: the object is so now.
  // With `refused`, the cluster can run without the object: a refusal becomes that trouble and holds nothing up.
  bool keep(const kube::ResourceKind& kind, const kube::Object& present, json wanted, const ExtraMetadata& own = {},
            const Trouble* refused = nullptr);
  // The same for an object whose owner the caller has checked.
  bool keep_checked(const kube::ResourceKind& kind, const kube::Object& present, json wanted, const ExtraMetadata& own,
                    const Trouble* refused);

  // The results are the objects as stored; null or false: it was not done.
  kube::Object create(const kube::ResourceKind& kind, json object, const Trouble* refused = nullptr);
  kube::Object replace(const kube::ResourceKind& kind, json object, std::string_view subresource = {});
  // A merge patch for this very object. If the API server refuses it, `refused` gives the trouble's type and reason.
  bool patch(const kube::ResourceKind& kind, const json& object, json change, const Trouble* refused = nullptr);
  // Only if it did not change since, unless `any_version`.
  bool remove(const kube::ResourceKind& kind, const json& object, const char* propagation = "",
              bool any_version = false);

 private:
  bool may_write();
  bool put_back(const kube::ResourceKind& kind, const json& present, const json& wanted, const Trouble* refused);
  void keep_services();
  void keep_budgets();

  Answer answer_;
  Due due_ = Due::kNever;
  std::vector<Trouble> troubles_;
  std::optional<bool> may_adopt_;
  bool stopped_ = false;
  int writes_ = 0;
};

// `kubectl -n NAMESPACE`, for the commands in a trouble's message.
std::string kubectl_in(const RedisCluster& cluster);

}  // namespace guccho::ops::kubernetes
