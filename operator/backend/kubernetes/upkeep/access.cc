// The Services of listeners, and the NetworkPolicy.
#include "operator/backend/kubernetes/upkeep/access.h"

#include "operator/backend/kubernetes/access_objects.h"
#include "operator/backend/kubernetes/metadata.h"
#include "operator/backend/kubernetes/naming.h"

namespace guccho::ops::kubernetes {
namespace {

// Returns the Service's name.
std::string keep_listener_service(Upkeep& upkeep, const ListenerSpec& listener, std::optional<InstanceId> place) {
  const auto& open = upkeep.memory.settings.record->live.listeners;
  const Trouble refused{"ListenerRefused", "ServiceRefused", ""};
  std::string name = listener_service_name(upkeep.cluster.key.name, listener.name, place);
  ExtraMetadata own;
  for (const auto& [key, value] : listener.annotations) own.annotations[key] = for_place(value, upkeep.cluster, place);
  if (const auto present = upkeep.find(kube::kServices, upkeep.objects.services, name)) {
    upkeep.keep(kube::kServices, *present, listener_service(upkeep.cluster, listener, place, open), own, &refused);
  }
  return name;
}

}  // namespace

// A Service is made only for a listener of the record, and the record has none while the cluster needs no password.
void keep_listeners(Upkeep& upkeep) {
  const RedisCluster& cluster = upkeep.cluster;
  const std::optional<SettingsRecord>& record = upkeep.memory.settings.record;
  if (!record) return;
  std::set<std::string> wanted;
  for (const ListenerSpec& listener : cluster.spec.listeners) {
    const auto open = record->live.listeners.find(listener.name);
    if (open == record->live.listeners.end() || open->second.router == listener.to_nodes) continue;
    if (!listener.to_nodes) {
      wanted.insert(keep_listener_service(upkeep, listener, std::nullopt));
      continue;
    }
    for (const InstanceId place : upkeep.objects.places(cluster.spec)) {
      wanted.insert(keep_listener_service(upkeep, listener, place));
    }
  }
  for (const auto& [name, service] : upkeep.objects.services) {
    if (kube::label_of(*service, kListenerLabel).empty() || wanted.contains(name)) continue;
    if (ownership_of(*service, cluster) == Ownership::kOurs) upkeep.remove(kube::kServices, *service);
  }
}

void keep_network_policy(Upkeep& upkeep) {
  const RedisCluster& cluster = upkeep.cluster;
  if (!cluster.spec.network_policy) {
    const kube::Object left = find_named(upkeep.objects.policies, cluster.key.name);
    if (left && ownership_of(*left, cluster) == Ownership::kOurs) upkeep.remove(kube::kNetworkPolicies, *left);
    return;
  }
  const auto present = upkeep.find(kube::kNetworkPolicies, upkeep.objects.policies, cluster.key.name);
  if (!present) return;
  const std::optional<SettingsRecord>& record = upkeep.memory.settings.record;
  const json wanted = network_policy(cluster, record ? &*record : nullptr, upkeep.parts.options.own_namespace);
  // A running cluster must still get its pods when a wrong policy is refused. A new one waits for its policy.
  const Trouble refused{"ObjectRefused", "NetworkPolicy", ""};
  upkeep.keep(kube::kNetworkPolicies, *present, wanted, {}, upkeep.objects.sets.empty() ? nullptr : &refused);
}

}  // namespace guccho::ops::kubernetes
