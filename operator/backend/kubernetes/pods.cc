// The pods of a shard.
#include "operator/backend/kubernetes/pods.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <limits>

#include "node/base/words.h"
#include "operator/backend/kubernetes/json_path.h"
#include "operator/backend/kubernetes/naming.h"
#include "operator/backend/kubernetes/rendering.h"
#include "operator/backend/kubernetes/volumes.h"
#include "operator/model/render.h"

namespace guccho::ops::kubernetes {
namespace {

constexpr int kDefaultShutdownTimeout = 10;
constexpr int kShortestGracePeriod = 30;

// A node hands its role over and waits for its replicas, lingers, and ends. Whoever is killed meanwhile loses writes.
int grace_period(const RedisCluster& cluster) {
  const RedisClusterSpec& spec = cluster.spec;
  int shutdown = kDefaultShutdownTimeout;
  if (const auto found = spec.config.find("shutdown-timeout"); found != spec.config.end()) {
    const std::string& text = found->second;
    if (std::from_chars(text.data(), text.data() + text.size(), shutdown).ec == std::errc::result_out_of_range) {
      shutdown = std::numeric_limits<int>::max() / 2;
    }
  }
  constexpr int kLastSave = 120;
  const int saving = spec.persistence.mode == PersistenceMode::kSnapshot ? kLastSave : 0;
  shutdown = std::clamp(shutdown, 0, std::numeric_limits<int>::max() / 2);
  return std::max(kShortestGracePeriod, shutdown + linger_seconds(cluster) + 5) + saving;
}

json environment() {
  const auto field = [](const char* name, const char* path) {
    return json{{"name", name}, {"valueFrom", {{"fieldRef", {{"apiVersion", "v1"}, {"fieldPath", path}}}}}};
  };
  return json::array({field("POD_IP", "status.podIP"), field("POD_NAME", "metadata.name"),
                      field("GUCCHO_INSTANCE", "metadata.uid"), field("POD_NAMESPACE", "metadata.namespace"),
                      json{{"name", "GUCCHO_SITE_FILE"}, {"value", fmt::format("{}/ca.crt", kSitePath)}}});
}

json ports() {
  const auto port = [](const char* name, uint16_t number) {
    return json{{"name", name}, {"containerPort", number}, {"protocol", "TCP"}};
  };
  return json::array({port("redis", kPort), port("router", kRouterPort), port("bus", kBusPort),
                      port("admin", kAdminPort), port("metrics", kMetricsPort), port("health", kHealthPort)});
}

json probe(const char* path, int period, int failures) {
  return {{"httpGet", {{"path", path}, {"port", "health"}, {"scheme", "HTTP"}}},
          {"periodSeconds", period},
          {"timeoutSeconds", 2},
          {"successThreshold", 1},
          {"failureThreshold", failures}};
}

json mount(const char* name, const char* path, bool read_only) {
  return {{"name", name}, {"mountPath", path}, {"readOnly", read_only}};
}

json quantities(const ResourcesSpec& resources) {
  json out = json::object();
  const auto put = [&](const char* part, const Quantities& q) {
    if (!q.cpu.empty()) out[part]["cpu"] = q.cpu;
    if (!q.memory.empty()) out[part]["memory"] = q.memory;
  };
  put("requests", resources.requests);
  put("limits", resources.limits);
  return out;
}

json container(const RedisCluster& cluster) {
  const RedisClusterSpec& spec = cluster.spec;
  // A pod may be restored into another namespace.
  const std::string host_name = pod_host({"$(POD_NAMESPACE)", cluster.key.name}, "$(POD_NAME)");
  const json mounts = {mount("data", kDataPath, false),    mount("config", kConfigPath, true),
                       mount("auth", kAuthPath, true),     mount("admin", kAdminPath, true),
                       mount("live", kSettingsPath, true), mount("site", kSitePath, true)};
  return {
      {"name", "node"},
      {"image", spec.image.empty() ? cluster.status.image : spec.image},
      {"imagePullPolicy", to_string(spec.image_pull_policy)},
      {"command", {"guccho-node"}},
      {"args",
       {fmt::format("{}/{}", kConfigPath, kConfigFile), "--cluster-announce-ip", "$(POD_IP)",
        "--cluster-announce-hostname", host_name}},
      {"env", environment()},
      {"ports", ports()},
      {"resources", quantities(spec.resources)},
      // To kill a primary costs what only its memory holds, so that only one that is stuck for a minute is.
      {"livenessProbe", probe("/live", 10, 6)},
      // When a primary dies, its replicas are not ready until one took over. That must not empty the Service.
      {"readinessProbe", probe("/ready", 2, 2)},
      {"securityContext",
       {{"allowPrivilegeEscalation", false}, {"readOnlyRootFilesystem", true}, {"capabilities", {{"drop", {"ALL"}}}}}},
      {"volumeMounts", mounts}};
}

json volumes(const RedisCluster& cluster, const std::string& revision, PodUser user) {
  const std::string& name = cluster.key.name;
  // A platform may give the pod no group, as OpenShift's `anyuid` does. The files then belong to root.
  const int mode = user == PodUser::kOfImage ? 0440 : 0444;
  const auto from_secret = [&](const char* volume, const std::string& secret_name) {
    return json{{"name", volume}, {"secret", {{"secretName", secret_name}, {"defaultMode", mode}}}};
  };
  json out =
      json::array({from_secret("config", config_secret_name(name, revision)),
                   from_secret("auth", nodes_auth_secret(cluster)), from_secret("admin", nodes_admin_secret(cluster))});
  // The Secret also has the keys of the authorities, which stay out of the pods.
  json live = from_secret("live", settings_secret_name(name));
  live["secret"]["items"].push_back({{"key", kSettingsFile}, {"path", kSettingsFile}});
  for (const char* file : kNodeTlsFiles) live["secret"]["items"].push_back({{"key", file}, {"path", file}});
  out.push_back(std::move(live));
  // Kubernetes puts its own CA into each namespace, and puts it back after a restore.
  out.push_back({{"name", "site"}, {"configMap", {{"name", "kube-root-ca.crt"}, {"optional", true}}}});
  if (cluster.spec.persistence.storage.size.empty())
    out.insert(out.begin(), json{{"name", "data"}, {"emptyDir", json::object()}});
  return out;
}

// Pods of one shard keep apart: by machine before zone, and strictly only where that was asked for.
json affinity(const RedisCluster& cluster, int shard) {
  const json own = {{"matchLabels", {{kClusterLabel, cluster.key.name}, {kShardLabel, std::to_string(shard)}}}};
  const auto softly = [&](int weight, const char* key) {
    return json{{"weight", weight}, {"podAffinityTerm", {{"labelSelector", own}, {"topologyKey", key}}}};
  };
  json rules = {{"preferredDuringSchedulingIgnoredDuringExecution",
                 json::array({softly(100, "kubernetes.io/hostname"), softly(50, "topology.kubernetes.io/zone")})}};
  if (cluster.spec.placement.required) {
    rules["requiredDuringSchedulingIgnoredDuringExecution"] =
        json::array({json{{"labelSelector", own}, {"topologyKey", cluster.spec.placement.topology_key}}});
  }
  return {{"podAntiAffinity", rules}};
}

// The pods of all shards keep apart too. The scheduler adds these wishes to those above, so they are weak enough that
// a shard's two copies do not meet on an empty machine: small weights, and a maxSkew that flattens the score.
// Zones are an anti-affinity only, since a constraint on zones would switch both off where machines name no zone.
void spread_over_machines(const RedisCluster& cluster, json& spec) {
  const json all = {{"matchLabels", {{kClusterLabel, cluster.key.name}}}};
  spec["topologySpreadConstraints"] = json::array({json{{"maxSkew", 5},
                                                        {"topologyKey", "kubernetes.io/hostname"},
                                                        {"whenUnsatisfiable", "ScheduleAnyway"},
                                                        {"labelSelector", all}}});
  json& wishes = spec["affinity"]["podAntiAffinity"]["preferredDuringSchedulingIgnoredDuringExecution"];
  for (const auto& [weight, key] :
       {std::pair(5, "kubernetes.io/hostname"), std::pair(3, "topology.kubernetes.io/zone")}) {
    wishes.push_back({{"weight", weight}, {"podAffinityTerm", {{"labelSelector", all}, {"topologyKey", key}}}});
  }
}

json pod_spec(const RedisCluster& cluster, int shard, const std::string& revision, PodUser user) {
  json out = {{"terminationGracePeriodSeconds", grace_period(cluster)},
              {"automountServiceAccountToken", false},
              {"enableServiceLinks", false},
              {"securityContext",
               {{"runAsNonRoot", true},
                {"fsGroupChangePolicy", "OnRootMismatch"},
                {"seccompProfile", {{"type", "RuntimeDefault"}}}}},
              {"affinity", affinity(cluster, shard)},
              {"containers", json::array({container(cluster)})},
              {"volumes", volumes(cluster, revision, user)}};
  if (user == PodUser::kOfImage) {
    for (const char* field : {"runAsUser", "runAsGroup", "fsGroup"}) out["securityContext"][field] = kImageUser;
  }
  if (spreads_pods(cluster)) spread_over_machines(cluster, out);
  for (const std::string& name : cluster.spec.image_pull_secrets) out["imagePullSecrets"].push_back({{"name", name}});
  return out;
}

}  // namespace

int linger_seconds(const RedisCluster& cluster) {
  constexpr int kLongest = std::numeric_limits<int>::max() / 4;
  const auto given = cluster.spec.config.find("shutdown-linger");
  if (given == cluster.spec.config.end()) return kLingerSeconds;
  const auto words = split_line(given->second);
  if (!words || words->size() != 1) return kLingerSeconds;
  const std::string& text = words->front();
  int seconds = kLingerSeconds;
  std::from_chars(text.data(), text.data() + text.size(), seconds);
  return std::clamp(seconds, 0, kLongest);
}

bool is_for_old_release(const json& pod) {
  const json& all = member_at(pod, {"spec", "volumes"});
  const auto has = [&](std::string_view name) {
    return std::any_of(all.begin(), all.end(), [&](const json& volume) { return string_at(volume, {"name"}) == name; });
  };
  return has("auth") && !has("site");
}

json node_resources_of(const RedisClusterSpec& spec) {
  const json node = {{"name", "node"}, {"resources", quantities(spec.resources)}};
  json pod = {{"spec", {{"containers", json::array({node})}}}};
  if (!spec.pod_template.empty()) pod = merged(std::move(pod), json::parse(spec.pod_template));
  // The merge keeps the node's container first, unless the template has put something else in place of the list.
  const json::json_pointer path("/spec/containers/0/resources");
  return pod.contains(path) ? pod.at(path) : json::object();
}

uint64_t memory_limit_of(const RedisClusterSpec& spec) {
  const json resources = node_resources_of(spec);
  const json& limit = member_at(resources, {"limits", "memory"});
  return quantity_bytes(limit.is_string() ? limit.get<std::string>() : limit.dump());
}

json stateful_set(const RedisCluster& cluster, int shard, int size, const std::string& revision, PodUser user) {
  const std::string number = std::to_string(shard);
  json labels = labels_of(cluster);
  labels[kShardLabel] = number;
  const json annotations = {{kRevisionAnnotation, revision}, {kOwnerAnnotation, cluster.uid}};
  json pods = {{"metadata", {{"labels", labels}, {"annotations", annotations}}},
               {"spec", pod_spec(cluster, shard, revision, user)}};
  if (!cluster.spec.pod_template.empty()) pods = merged(std::move(pods), json::parse(cluster.spec.pod_template));
  // What the operator finds its pods by is its own, whatever the template says.
  pods["metadata"]["labels"].update(labels);
  pods["metadata"]["annotations"].update(annotations);
  json metadata = metadata_of(cluster, shard_name(cluster.key.name, shard));
  metadata["labels"] = labels;
  json set = {{"apiVersion", "apps/v1"},
              {"kind", "StatefulSet"},
              {"metadata", metadata},
              {"spec",
               {{"serviceName", nodes_service_name(cluster.key.name)},
                {"replicas", size},
                // Never to be changed, and the default would have pod 1 wait for pod 0, which is ready only with slots.
                {"podManagementPolicy", "Parallel"},
                {"updateStrategy", {{"type", "OnDelete"}}},
                {"revisionHistoryLimit", 2},
                {"selector", {{"matchLabels", {{kClusterLabel, cluster.key.name}, {kShardLabel, number}}}}},
                {"template", pods}}}};
  if (const StorageSpec& storage = cluster.spec.persistence.storage; !storage.size.empty()) {
    set["spec"]["volumeClaimTemplates"] = json::array({claim_template(storage, labels)});
  }
  return set;
}

}  // namespace guccho::ops::kubernetes
