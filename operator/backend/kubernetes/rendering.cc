// Rendering: metadata, Secrets, Services and budgets. The pods are in pods.cc.
#include "operator/backend/kubernetes/rendering.h"

#include <fmt/format.h>

#include <algorithm>

#include "node/base/words.h"
#include "operator/backend/kubernetes/naming.h"
#include "operator/backend/kubernetes/pods.h"
#include "operator/backend/kubernetes/successors.h"
#include "operator/model/render.h"
#include "operator/settings/record.h"

namespace guccho::ops::kubernetes {
namespace {

json port(const char* name, uint16_t number) {
  return {{"name", name}, {"port", number}, {"targetPort", name}, {"protocol", "TCP"}};
}

// Pods do not name these ports, so that opening one restarts none.
json further_port(PortRole role, uint16_t number) {
  return {{"name", port_name(role)}, {"port", number}, {"targetPort", port_of(role)}, {"protocol", "TCP"}};
}

json service_of_ready_pods(const RedisCluster& cluster, const std::string& name, const json& ports) {
  return {{"apiVersion", "v1"},
          {"kind", "Service"},
          {"metadata", metadata_of(cluster, name)},
          {"spec", {{"type", "ClusterIP"}, {"selector", {{kClusterLabel, cluster.key.name}}}, {"ports", ports}}}};
}

}  // namespace

json labels_of(const RedisCluster& cluster) {
  return {{"app.kubernetes.io/name", "guccho"},
          {"app.kubernetes.io/instance", cluster.key.name},
          {"app.kubernetes.io/component", "node"},
          {kManagedByLabel, kManager},
          {kClusterLabel, cluster.key.name}};
}

json metadata_of(const RedisCluster& cluster, const std::string& name) {
  // Kubernetes deletes what has this owner when the RedisCluster is gone, whether or not an operator runs. To hold the
  // deletion up would need a right that nothing else here needs.
  const json owner = {{"apiVersion", kApiVersion}, {"kind", kKind},      {"name", cluster.key.name},
                      {"uid", cluster.uid},        {"controller", true}, {"blockOwnerDeletion", false}};
  return {{"name", name},
          {"namespace", cluster.key.namespace_name},
          {"labels", labels_of(cluster)},
          {"ownerReferences", json::array({owner})}};
}

json secret(const RedisCluster& cluster, const std::string& name, const json& data) {
  return {{"apiVersion", "v1"},
          {"kind", "Secret"},
          {"metadata", metadata_of(cluster, name)},
          {"type", "Opaque"},
          {"stringData", data}};
}

namespace {

Directives own_directives(const RedisCluster& cluster) {
  Directives out;
  const auto line = [&](std::string name, std::string value) { out.emplace_back(std::move(name), std::move(value)); };
  line("dir", kDataPath);
  line("port", std::to_string(kPort));
  line("router-port", std::to_string(kRouterPort));
  line("cluster-port", std::to_string(kBusPort));
  line("metrics-port", std::to_string(kMetricsPort));
  line("health-port", std::to_string(kHealthPort));
  // Its default place is on the volume, which may come back with another owner.
  if (!cluster.spec.config.contains("admin-socket")) line("admin-socket", "");
  line("admin-port", std::to_string(kAdminPort));
  line("admin-tls-cert-file", fmt::format("{}/tls.crt", kAdminPath));
  line("admin-tls-key-file", fmt::format("{}/tls.key", kAdminPath));
  line("admin-tls-ca-cert-file", fmt::format("{}/ca.crt", kAdminPath));
  // Else a primary whose pod is drained becomes a replica of another shard.
  line("cluster-allow-replica-migration", "no");
  line("shutdown-linger", std::to_string(linger_seconds(cluster)));
  line("live-settings-file", fmt::format("{}/{}", kSettingsPath, kSettingsFile));
  line("include", fmt::format("{}/{}", kAuthPath, kAuthFile));
  return out;
}

}  // namespace

std::vector<std::string> overridden_directives(const RedisCluster& cluster) {
  std::vector<std::string> out;
  if (cluster.spec.config.empty()) return out;
  const auto given = started_spec(cluster).config;
  for (const auto& [name, value] : own_directives(cluster)) {
    if (given.contains(name) && split_line(given.at(name)).value_or(std::vector<std::string>()) != std::vector{value})
      out.push_back(name);
  }
  return out;
}

json config_secret(const RedisCluster& cluster, const std::string& revision) {
  std::string text = "# Written by guccho-operator for revision " + revision + ".\n";
  const auto line = [&](std::string_view name, std::string_view value) {
    text += fmt::format("{} {}\n", name, value.empty() ? "\"\"" : value);
  };
  // The pattern may match nothing. A hash-seed of the spec comes later, and wins.
  line("include", fmt::format("{}/{}*", kAuthPath, kHashSeedFile));
  // Values of the spec are as redis.conf writes them, several words included.
  for (const auto& [name, value] : node_directives(started_spec(cluster))) line(name, value);
  for (const auto& [name, value] : request_directives(cluster.spec)) line(name, value);
  // Of two equal directives the last is taken: what follows is the operator's.
  for (const auto& [name, value] : own_directives(cluster)) line(name, value);
  json out = secret(cluster, config_secret_name(cluster.key.name, revision), {{kConfigFile, text}});
  out["immutable"] = true;
  return out;
}

json auth_secret(const RedisCluster& cluster, std::string_view password) {
  std::string text;
  if (!password.empty()) {
    const std::string quoted = quote_word(password);
    text = fmt::format("requirepass {}\nmasterauth {}\n", quoted, quoted);
  }
  return secret(cluster, nodes_auth_secret(cluster), {{kAuthFile, text}});
}

json app_secret(const RedisCluster& cluster, std::string_view password) {
  const std::string host = service_host(cluster.key);
  return secret(cluster, app_secret_name(cluster.key.name),
                {{"host", host},
                 {"port", std::to_string(kRouterPort)},
                 {"cluster-port", std::to_string(kPort)},
                 {"username", "default"},
                 {"password", password},
                 {"uri", fmt::format("redis://default:{}@{}:{}", escaped_for_uri(password), host, kRouterPort)}});
}

json service(const RedisCluster& cluster) {
  json ports = json::array({port("redis", kPort), port("router", kRouterPort)});
  for (const PortRole role : {PortRole::kReader, PortRole::kSentinel}) {
    if (cluster.spec.ports.has(role)) ports.push_back(further_port(role, port_of(role)));
  }
  return service_of_ready_pods(cluster, cluster.key.name, ports);
}

json reader_service(const RedisCluster& cluster) {
  return service_of_ready_pods(cluster, reader_service_name(cluster.key.name),
                               json::array({further_port(PortRole::kReader, kRouterPort)}));
}

config::LiveDirectives port_directives(const RedisCluster& cluster) {
  config::LiveDirectives out;
  if (cluster.spec.ports.reader) out["router-reader-port"] = std::to_string(kReaderPort);
  if (!cluster.spec.ports.sentinel) return out;
  out["router-sentinel-port"] = std::to_string(kSentinelPort);
  out["sentinel-host"] = service_host(cluster.key);
  return out;
}

json nodes_service(const RedisCluster& cluster) {
  return {{"apiVersion", "v1"},
          {"kind", "Service"},
          {"metadata", metadata_of(cluster, nodes_service_name(cluster.key.name))},
          {"spec",
           {{"clusterIP", "None"},
            {"publishNotReadyAddresses", true},
            {"selector", {{kClusterLabel, cluster.key.name}}},
            {"ports", json::array({port("redis", kPort), port("bus", kBusPort), port("metrics", kMetricsPort)})}}}};
}

json disruption_budget(const RedisCluster& cluster, int shard, int size) {
  json metadata = metadata_of(cluster, shard_name(cluster.key.name, shard));
  metadata["labels"][kShardLabel] = std::to_string(shard);
  const json in_shard = {{"key", kShardLabel},
                         {"operator", "In"},
                         {"values", json::array({std::to_string(shard), successor_label(shard)})}};
  const json selector = {{"matchLabels", {{kClusterLabel, cluster.key.name}}},
                         {"matchExpressions", json::array({in_shard})}};
  return {{"apiVersion", "policy/v1"},
          {"kind", "PodDisruptionBudget"},
          {"metadata", metadata},
          {"spec", {{"minAvailable", size <= 1 ? size : size - 1}, {"selector", selector}}}};
}

}  // namespace guccho::ops::kubernetes
