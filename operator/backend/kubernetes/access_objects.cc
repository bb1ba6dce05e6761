// Secrets with settings and logins, the Services of listeners, and the NetworkPolicy.
#include "operator/backend/kubernetes/access_objects.h"

#include <algorithm>
#include <vector>

#include "operator/backend/kubernetes/encoding.h"
#include "operator/backend/kubernetes/json_path.h"
#include "operator/backend/kubernetes/login_addresses.h"
#include "operator/backend/kubernetes/naming.h"
#include "operator/backend/kubernetes/pods.h"
#include "operator/backend/kubernetes/rendering.h"

namespace guccho::ops::kubernetes {
namespace {

constexpr const char* kMemoryKey = "operator.json";

json login_data(const RedisCluster& cluster, const SettingsRecord& record, const std::string& user) {
  const std::string host = service_host(cluster.key);
  json out = {{"host", host},
              {"port", std::to_string(kRouterPort)},
              {"cluster-port", std::to_string(kPort)},
              {"username", user},
              {"password", record.logins.at(user).published.value_or("")},
              {"uri", uri_of(record, user, host, kRouterPort)}};
  if (!record.published_authorities.empty()) out["ca.crt"] = bundle_of(record.published_authorities);
  return out;
}

json ingress_rule(const json& sources, const std::vector<uint16_t>& ports) {
  json rule = json::object();
  for (const uint16_t number : ports) rule["ports"].push_back({{"port", number}, {"protocol", "TCP"}});
  if (!sources.empty()) rule["from"] = sources;
  return rule;
}

// The API server drops empty lists and maps, apart from a selector itself.
json as_stored_peers(const std::string& text) {
  json peers = json::parse(text);
  for (json& peer : peers) {
    for (json& part : peer) {
      for (const char* field : {"matchLabels", "matchExpressions", "except"}) {
        if (part.is_object() && member_at(part, {field}).empty()) part.erase(field);
      }
    }
  }
  return peers;
}

json pods_with(const char* label, const std::string& value) {
  json peer;
  peer["podSelector"]["matchLabels"][label] = value;
  return peer;
}

}  // namespace

json settings_secret(const RedisCluster& cluster, const SettingsRecord& record) {
  const config::TlsIdentity& nodes = record.live.nodes;
  return secret(cluster, settings_secret_name(cluster.key.name),
                {{kSettingsFile, config::print_live_settings(record.live)},
                 {kMemoryKey, print_memory(record)},
                 {kNodeTlsFiles[0], nodes.certificate},
                 {kNodeTlsFiles[1], nodes.key},
                 {kNodeTlsFiles[2], bundle_of(nodes.authorities)}});
}

Result<SettingsRecord> record_in(const json& secret) {
  return parse_record(value_in(secret, kSettingsFile).value_or(""), value_in(secret, kMemoryKey).value_or(""));
}

json published_secret(const RedisCluster& cluster, const SettingsRecord& record, const json* present) {
  json out = secret(cluster, applications_secret(cluster), login_data(cluster, record, kDefaultLogin));
  return with_addresses(std::move(out), cluster, &record, present);
}

json user_secret(const RedisCluster& cluster, const SettingsRecord& record, const RedisUser& user,
                 const json* present) {
  json out = secret(cluster, user_secret_name(cluster.key.name, user.name), login_data(cluster, record, user.login()));
  out["metadata"]["labels"][kUserLabel] = user.name;
  out["metadata"]["ownerReferences"][0].update({{"kind", kUserKind}, {"name", user.name}, {"uid", user.uid}});
  return with_addresses(std::move(out), cluster, &record, present);
}

bool is_secret_of(const json& secret, const RedisCluster& cluster, const RedisUser& user) {
  const json& owners = member_at(secret, {"metadata", "ownerReferences"});
  if (owners.empty()) {
    return string_at(secret, {"metadata", "labels", kUserLabel}) == user.name &&
           string_at(secret, {"metadata", "labels", kClusterLabel}) == cluster.key.name;
  }
  return std::any_of(owners.begin(), owners.end(),
                     [&](const json& owner) { return string_at(owner, {"uid"}) == user.uid; });
}

std::string for_place(std::string text, const RedisCluster& cluster, std::optional<InstanceId> place) {
  constexpr std::string_view kMark = "{pod}";
  const std::string name = place ? pod_name(cluster.key.name, *place) : cluster.key.name;
  for (size_t at = text.find(kMark); at != text.npos; at = text.find(kMark, at)) text.replace(at, kMark.size(), name);
  return text;
}

json listener_service(const RedisCluster& cluster, const ListenerSpec& listener, std::optional<InstanceId> place,
                      const std::map<std::string, config::ListenerPort>& open) {
  json metadata = metadata_of(cluster, listener_service_name(cluster.key.name, listener.name, place));
  metadata["labels"][kListenerLabel] = listener.name;
  json outside = {{"name", place ? "redis" : "router"},
                  {"port", place ? kPort : kRouterPort},
                  {"targetPort", open.at(listener.name).port},
                  {"protocol", "TCP"}};
  if (listener.node_port != 0) outside["nodePort"] = listener.node_port;
  json spec = {{"type", listener.type}, {"ports", json::array({outside})}};
  for (const PortRole role : {PortRole::kReader, PortRole::kSentinel}) {
    const auto further = open.find(listener_name(listener.name, role));
    if (further == open.end()) continue;
    spec["ports"].push_back({{"name", port_name(role)},
                             {"port", port_of(role)},
                             {"targetPort", further->second.port},
                             {"protocol", "TCP"}});
  }
  spec["selector"][kClusterLabel] = cluster.key.name;
  if (place) {
    spec["selector"]["statefulset.kubernetes.io/pod-name"] = pod_name(cluster.key.name, *place);
    // A node is named in redirections before the kubelet has seen it ready.
    spec["publishNotReadyAddresses"] = true;
  }
  if (!listener.allow_from.empty()) spec["loadBalancerSourceRanges"] = listener.allow_from;
  for (const auto& [field, value] : listener.service_fields) spec[field] = value;
  return {{"apiVersion", "v1"}, {"kind", "Service"}, {"metadata", metadata}, {"spec", spec}};
}

json network_policy(const RedisCluster& cluster, const SettingsRecord* record, const std::string& operator_namespace) {
  const json own = pods_with(kClusterLabel, cluster.key.name);
  json clients = as_stored_peers(cluster.spec.network_policy->clients_from);
  if (clients.empty()) clients.push_back({{"podSelector", json::object()}});
  json operators = json::array();
  if (!operator_namespace.empty()) {
    operators.push_back(pods_with("app.kubernetes.io/name", std::string(kManager)));
    operators[0]["namespaceSelector"]["matchLabels"]["kubernetes.io/metadata.name"] = operator_namespace;
  }
  std::vector<uint16_t> for_clients = {kPort};
  for (const PortRole role : kPortRoles) {
    if (cluster.spec.ports.has(role)) for_clients.push_back(port_of(role));
  }
  json rules = json::array({ingress_rule(json::array({own}), {kPort, kRouterPort, kBusPort}),
                            ingress_rule(clients, for_clients), ingress_rule(operators, {kAdminPort})});
  if (const json scrapers = as_stored_peers(cluster.spec.network_policy->metrics_from); !scrapers.empty()) {
    rules.push_back(ingress_rule(scrapers, {kMetricsPort}));
  }
  rules.push_back(ingress_rule(json::array({pods_with(kTransferLabel, cluster.key.name)}), {kPort}));
  // Traffic from outside may arrive with the address of a machine or a load balancer.
  if (record != nullptr) {
    for (const auto& [name, listener] : record->live.listeners) rules.push_back(ingress_rule({}, {listener.port}));
  }
  return {{"apiVersion", "networking.k8s.io/v1"},
          {"kind", "NetworkPolicy"},
          {"metadata", metadata_of(cluster, cluster.key.name)},
          {"spec",
           {{"podSelector", own.at("podSelector")}, {"policyTypes", json::array({"Ingress"})}, {"ingress", rules}}}};
}

}  // namespace guccho::ops::kubernetes
