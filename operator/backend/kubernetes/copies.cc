// Keeping the copies fresh, and telling which objects are one cluster's.
#include "operator/backend/kubernetes/copies.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>

#include "operator/backend/kubernetes/json_path.h"
#include "operator/backend/kubernetes/metadata.h"
#include "operator/backend/kubernetes/naming.h"
#include "operator/backend/kubernetes/trimming.h"

namespace guccho::ops::kubernetes {
namespace {

// A machine renews its Lease every 10 s.
constexpr Millis kLeaseInterval{10'000};
constexpr Millis kLeaseTimeout{2'000};
// Pods and Nodes carry the proofs that a failover waits for, so a dead watch of these must show soon.
constexpr std::chrono::seconds kUrgentRenewal{30};
// The record of a cluster without a round for this long is dropped: it was deleted, or another operator leads.
constexpr Millis kRecordKept = std::chrono::hours(1);

kube::ReflectorOptions foreign_options(const kube::ResourceKind& kind, const std::vector<std::string>& namespaces) {
  return {.kind = kind,
          .namespaces = namespaces,
          .labels = fmt::format("{}!={}", kManagedByLabel, kManager),
          .trim = trimmed_to_selector,
          .renewal = std::chrono::minutes(10)};
}

}  // namespace

UnixMillis wall_clock() {
  return std::chrono::time_point_cast<Millis>(
      UnixMillis(std::chrono::duration_cast<Millis>(std::chrono::system_clock::now().time_since_epoch())));
}

ObjectKey cluster_of(const json& object) {
  return {object.at("metadata").value("namespace", ""), kube::label_of(object, kClusterLabel)};
}

Copies::Copies(kube::Client& client, const std::vector<std::string>& namespaces,
               std::function<void(const ObjectKey&)> changed)
    : client_(client),
      changed_(std::move(changed)),
      stateful_sets_(client, options_for(kube::kStatefulSets, namespaces)),
      secrets_(client, options_for(kube::kSecrets, namespaces)),
      services_(client, options_for(kube::kServices, namespaces)),
      budgets_(client, options_for(kube::kDisruptionBudgets, namespaces)),
      claims_(client, options_for(kube::kClaims, namespaces)),
      policies_(client, options_for(kube::kNetworkPolicies, namespaces)),
      foreign_services_(client, foreign_options(kube::kServices, namespaces)),
      foreign_budgets_(client, foreign_options(kube::kDisruptionBudgets, namespaces)),
      users_(client, user_options(namespaces)),
      machines_(client, machine_options()),
      pods_(client, pod_options(namespaces)) {}

kube::ReflectorOptions Copies::options_for(const kube::ResourceKind& kind, const std::vector<std::string>& namespaces) {
  return {.kind = kind,
          .namespaces = namespaces,
          .labels = fmt::format("{}={}", kManagedByLabel, kManager),
          .changed = [this](const kube::Change& change) { wake_owners(change); },
          .index_label = kClusterLabel};
}

kube::ReflectorOptions Copies::pod_options(const std::vector<std::string>& namespaces) {
  kube::ReflectorOptions options = options_for(kube::kPods, namespaces);
  options.trim = trimmed_pod;
  options.renewal = kUrgentRenewal;
  options.changed = [this](const kube::Change& change) {
    const json& pod = change.after ? *change.after : *change.before;
    {
      const std::lock_guard lock(mutex_);
      record_of(cluster_of(pod)).history.saw_pod(pod);
    }
    wake_owners(change);
  };
  return options;
}

kube::ReflectorOptions Copies::machine_options() {
  return {.kind = kube::kNodes,
          .changed = [this](const kube::Change& change) { machine_changed(change); },
          .trim = trimmed_node,
          .renewal = kUrgentRenewal};
}

kube::ReflectorOptions Copies::user_options(const std::vector<std::string>& namespaces) {
  const auto wake = [this](const kube::Change& change) {
    for (const kube::Object& user : {change.before, change.after}) {
      if (user) changed_({change.key.namespace_name, string_at(*user, {"spec", "clusterName"})});
    }
  };
  return {.kind = kube::kRedisUsers, .namespaces = namespaces, .changed = wake};
}

std::optional<std::vector<kube::Object>> Copies::users(const ObjectKey& cluster) const {
  if (!users_.fresh(cluster.namespace_name)) return std::nullopt;
  std::vector<kube::Object> out = users_.list(cluster.namespace_name);
  std::erase_if(out, [&](const kube::Object& user) {
    return string_at(*user, {"spec", "clusterName"}) != cluster.name || is_being_deleted(*user);
  });
  return out;
}

// An edit of the label takes an object from one cluster and gives it to another.
void Copies::wake_owners(const kube::Change& change) {
  std::set<ObjectKey> clusters;
  if (change.before) clusters.insert(cluster_of(*change.before));
  if (change.after) clusters.insert(cluster_of(*change.after));
  for (const ObjectKey& cluster : clusters) changed_(cluster);
}

void Copies::machine_changed(const kube::Change& change) {
  const bool concerns_all = change.after && admits_more_pods(change.before.get(), *change.after);
  std::vector<ObjectKey> clusters;
  {
    const std::lock_guard lock(mutex_);
    snapshot_.reset();
    for (const auto& [cluster, record] : records_) {
      if (concerns_all || record.machines.contains(change.key.name)) clusters.push_back(cluster);
    }
  }
  for (const ObjectKey& cluster : clusters) changed_(cluster);
}

Copies::ClusterRecord& Copies::record_of(const ObjectKey& cluster) const {
  const UnixMillis now = wall_clock();
  if (now - swept_ > kRecordKept) {
    swept_ = now;
    std::erase_if(records_, [&](const auto& entry) { return now - entry.second.used > kRecordKept; });
  }
  const auto [entry, is_new] = records_.try_emplace(cluster);
  if (is_new) entry->second.used = now;
  return entry->second;
}

std::shared_ptr<const Copies::Machines> Copies::machines() const {
  if (snapshot_) return snapshot_;
  auto made = std::make_shared<Machines>();
  for (const kube::Object& machine : machines_.list()) made->emplace(kube::key_of(*machine).name, *machine);
  return snapshot_ = std::move(made);
}

Status Copies::fresh(const ObjectKey& cluster) const {
  for (const auto* copy : {&stateful_sets_, &pods_, &secrets_, &services_, &budgets_}) {
    if (auto ok = copy->fresh(cluster.namespace_name); !ok) return ok;
  }
  return {};
}

std::vector<kube::Object> Copies::stateful_sets(const RedisCluster& cluster) const {
  std::vector<kube::Object> out = stateful_sets_.with_label(cluster.key.namespace_name, cluster.key.name);
  std::erase_if(out, [&](const kube::Object& set) { return ownership_of(*set, cluster) != Ownership::kOurs; });
  return out;
}

std::vector<json> Copies::claims(const ObjectKey& cluster) const {
  std::vector<json> out;
  for (const kube::Object& claim : claims_.with_label(cluster.namespace_name, cluster.name)) out.push_back(*claim);
  return out;
}

Objects Copies::objects(const RedisCluster& cluster) const {
  Objects out;
  out.complete = fresh(cluster.key).has_value();
  for (const kube::Object& set : stateful_sets(cluster)) out.stateful_sets.push_back(*set);
  std::set<std::string> used_machines;
  for (const NodeSummary& node : cluster.status.nodes) used_machines.insert(node.machine);
  for (const kube::Object& pod : pods_.with_label(cluster.key.namespace_name, cluster.key.name)) {
    const json annotations = pod->at("metadata").value("annotations", json::object());
    if (annotations.value(kOwnerAnnotation, "") != cluster.uid) continue;
    out.pods.push_back(*pod);
    used_machines.insert(pod->at("spec").value("nodeName", ""));
  }
  if (claims_are_fresh(cluster.key)) out.claims = claims(cluster.key);
  // One lock for both, so that each change of a Node is in the snapshot or wakes the cluster.
  const std::lock_guard lock(mutex_);
  ClusterRecord& record = record_of(cluster.key);
  record.machines = std::move(used_machines);
  record.used = wall_clock();
  // The right to read machines is optional: without it their part stays unknown.
  if (machines_.fresh()) out.machines = machines();
  return out;
}

// A pod whose cluster label was edited still runs, so it must not count as missing.
std::vector<json> Copies::existing_pods(const RedisCluster& cluster) const {
  const std::string& namespace_name = cluster.key.namespace_name;
  std::vector<json> out;
  for (const kube::Object& pod : pods_.with_label(namespace_name, cluster.key.name)) out.push_back(*pod);
  for (const NodeSummary& node : cluster.status.nodes) {
    const kube::Object pod = pods_.get({namespace_name, pod_name(cluster.key.name, node.instance)});
    if (pod && cluster_of(*pod) != cluster.key) out.push_back(*pod);
  }
  return out;
}

History Copies::history(const RedisCluster& cluster, const Objects& objects) {
  std::unique_lock lock(mutex_);
  const UnixMillis now = wall_clock();
  History& history = record_of(cluster.key).history;
  if (pods_.fresh(cluster.key.namespace_name)) history.saw_all(existing_pods(cluster), now);
  history.miss_pods_of(cluster, objects, now);
  for (const std::string& machine : history.machines_in_question()) {
    // Only the Lease of a Ready machine proves anything. A dead one would cost calls for a day.
    if (!objects.machines || !objects.machines->contains(machine)) continue;
    if (!is_ready_node(objects.machines->at(machine))) continue;
    lock.unlock();
    const MachineLease lease = lease_of(machine);
    lock.lock();
    if (!lease.version.empty()) record_of(cluster.key).history.saw_machine_lease(machine, lease.version, lease.read);
  }
  return record_of(cluster.key).history;
}

// All clusters share one read in each interval.
Copies::MachineLease Copies::lease_of(const std::string& machine) {
  const UnixMillis now = wall_clock();
  {
    const std::lock_guard lock(mutex_);
    std::erase_if(leases_, [&](const auto& entry) { return now - entry.second.read >= kLeaseInterval; });
    const auto [known, is_new] = leases_.try_emplace(machine, MachineLease{.read = now});
    if (!is_new) return known->second;
  }
  const auto lease = client_.get(kube::kLeases, {"kube-node-lease", machine}, {kLeaseTimeout, {}});
  const std::lock_guard lock(mutex_);
  return leases_[machine] = {.version = lease ? kube::version_of(*lease) : "", .read = now};
}

}  // namespace guccho::ops::kubernetes
