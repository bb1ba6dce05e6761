// Keeping the copies fresh, and telling which objects are one cluster's.
#include "operator/backend/kubernetes/copies.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>

#include "operator/backend/kubernetes/naming.h"

namespace guccho::ops::kubernetes {
namespace {

// A machine renews its Lease every 10 s.
constexpr Millis kLeaseInterval{10'000};
constexpr Millis kLeaseTimeout{2'000};

kube::ReflectorOptions ours(const kube::ResourceKind& kind, const std::vector<std::string>& namespaces,
                            std::function<void(const kube::Change&)> changed = {}) {
  return {.kind = kind,
          .namespaces = namespaces,
          .labels = fmt::format("{}={}", kManagedByLabel, kManager),
          .changed = std::move(changed)};
}

}  // namespace

UnixMillis wall_clock() {
  return std::chrono::time_point_cast<Millis>(UnixMillis(
      std::chrono::duration_cast<Millis>(std::chrono::system_clock::now().time_since_epoch())));
}

bool owned_by(const json& object, const RedisCluster& cluster) {
  const json references = object.at("metadata").value("ownerReferences", json::array());
  return std::ranges::any_of(references,
                             [&](const json& reference) { return reference.value("uid", "") == cluster.uid; });
}

ObjectKey cluster_of(const json& object) {
  const json labels = object.at("metadata").value("labels", json::object());
  return {object.at("metadata").value("namespace", ""), labels.value(kClusterLabel, "")};
}

Copies::Copies(kube::Client& client, const std::vector<std::string>& namespaces,
               std::function<void(const ObjectKey&)> changed)
    : client_(client),
      changed_(std::move(changed)),
      stateful_sets_(client, ours(kube::kStatefulSets, namespaces,
                                  [this](const kube::Change& change) {
                                    changed_(cluster_of(change.after ? *change.after : *change.before));
                                  })),
      secrets_(client, ours(kube::kSecrets, namespaces)),
      services_(client, ours(kube::kServices, namespaces)),
      budgets_(client, ours(kube::kDisruptionBudgets, namespaces)),
      claims_(client, ours(kube::kClaims, namespaces)),
      machines_(client, {.kind = kube::kNodes, .namespaces = {}, .labels = {}, .changed = {}}),
      pods_(client, ours(kube::kPods, namespaces, [this](const kube::Change& change) {
              const json& pod = change.after ? *change.after : *change.before;
              {
                const std::lock_guard lock(mutex_);
                history_.saw_pod(pod);
              }
              changed_(cluster_of(pod));
            })) {}

Status Copies::fresh() const {
  for (const auto* copy : {&stateful_sets_, &pods_, &secrets_, &services_, &budgets_}) {
    if (auto ok = copy->fresh(); !ok) return ok;
  }
  return {};
}

std::vector<kube::Object> Copies::stateful_sets(const RedisCluster& cluster) const {
  std::vector<kube::Object> out;
  for (const kube::Object& set : stateful_sets_.list(cluster.key.namespace_name)) {
    if (cluster_of(*set) == cluster.key && owned_by(*set, cluster)) out.push_back(set);
  }
  return out;
}

std::vector<json> Copies::claims(const ObjectKey& cluster) const {
  std::vector<json> out;
  for (const kube::Object& claim : claims_.list(cluster.namespace_name)) {
    if (cluster_of(*claim) == cluster) out.push_back(*claim);
  }
  return out;
}

Objects Copies::objects(const RedisCluster& cluster) const {
  Objects out;
  out.complete = fresh().has_value();
  for (const kube::Object& set : stateful_sets(cluster)) out.stateful_sets.push_back(*set);
  for (const kube::Object& pod : pods_.list(cluster.key.namespace_name)) {
    const json annotations = pod->at("metadata").value("annotations", json::object());
    if (cluster_of(*pod) == cluster.key && annotations.value(kOwnerAnnotation, "") == cluster.uid) {
      out.pods.push_back(*pod);
    }
  }
  if (claims_.fresh()) out.claims = claims(cluster.key);
  // The right to read machines is optional: without it their part stays unknown.
  if (machines_.fresh()) {
    out.machines.emplace();
    for (const kube::Object& machine : machines_.list()) out.machines->emplace(kube::key_of(*machine).name, *machine);
  }
  return out;
}

History Copies::history(const RedisCluster& cluster, const Objects& objects) {
  const UnixMillis now = wall_clock();
  std::vector<json> pods;
  for (const kube::Object& pod : pods_.list()) pods.push_back(*pod);
  std::vector<std::string> in_question;
  {
    const std::lock_guard lock(mutex_);
    if (pods_.fresh()) history_.saw_all(pods, now);
    history_.miss_pods_of(cluster, objects, now);
    if (now - asked_ >= kLeaseInterval) {
      asked_ = now;
      in_question = history_.machines_in_question();
    }
  }
  ask_machines(in_question);
  const std::lock_guard lock(mutex_);
  return history_;
}

void Copies::ask_machines(const std::vector<std::string>& machines) {
  for (const std::string& machine : machines) {
    const auto lease = client_.get(kube::kLeases, {"kube-node-lease", machine}, {kLeaseTimeout, {}});
    if (!lease) continue;  // silence proves nothing
    const std::lock_guard lock(mutex_);
    history_.saw_machine_lease(machine, kube::version_of(*lease), wall_clock());
  }
}

}  // namespace guccho::ops::kubernetes
