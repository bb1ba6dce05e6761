// Later layers win: the cluster's labels, spec.podTemplate, spec.jobs, and the operator's own labels.
#include "operator/backend/kubernetes/transfers/job_pod.h"

#include <algorithm>

#include "operator/backend/kubernetes/json_path.h"
#include "operator/backend/kubernetes/metadata.h"
#include "operator/backend/kubernetes/naming.h"

namespace guccho::ops::kubernetes {
namespace {

json object_of_text(const std::string& text) {
  return text.empty() ? json::object() : json::parse(text);
}

// These name the node's container or its ports, which a Job's pod lacks.
bool is_about_node(std::string_view annotation) {
  return annotation.starts_with("container.") || annotation.starts_with("prometheus.io/") ||
         annotation.starts_with("kubectl.kubernetes.io/");
}

json passed_on_by_nodes(const RedisClusterSpec& spec) {
  const json nodes = object_of_text(spec.pod_template);
  json out = json::object();
  for (const auto& [key, value] : member_at(nodes, {"metadata", "labels"}).items())
    out["metadata"]["labels"][key] = value;
  for (const auto& [key, value] : member_at(nodes, {"metadata", "annotations"}).items()) {
    if (!is_about_node(key)) out["metadata"]["annotations"][key] = value;
  }
  for (const char* field : {"nodeSelector", "tolerations", "imagePullSecrets"}) {
    if (const json& value = member_at(nodes, {"spec", field}); !value.is_null()) out["spec"][field] = value;
  }
  return out;
}

json inherited_by_jobs(const RedisCluster& cluster) {
  json out = json::object();
  const ExtraMetadata inherited = inherited_by_pods(cluster);
  for (const auto& [key, value] : inherited.labels) out["metadata"]["labels"][key] = value;
  for (const auto& [key, value] : inherited.annotations) {
    if (!is_about_node(key)) out["metadata"]["annotations"][key] = value;
  }
  out.update(passed_on_by_nodes(cluster.spec), /*merge_objects=*/true);
  return out;
}

}  // namespace

std::string job_image(const RedisCluster& cluster, const JobOptions& options) {
  const std::string chosen = object_of_text(cluster.spec.transfers.jobs).value("image", "");
  for (const std::string& image : {chosen, cluster.status.proven_image, cluster.spec.image, cluster.status.image}) {
    if (!image.empty()) return image;
  }
  return options.image;
}

json default_job_resources() {
  return {{"requests", {{"cpu", "100m"}, {"memory", "128Mi"}}}, {"limits", {{"cpu", "2"}, {"memory", "1Gi"}}}};
}

json replay_job_resources(const RedisCluster& cluster) {
  constexpr uint64_t kProgramMebibytes = 256;
  json out = default_job_resources();
  out["limits"].erase("memory");
  if (const uint64_t limit = memory_limit_of(cluster.spec); limit != 0)
    out["limits"]["memory"] = std::to_string(std::max<uint64_t>(1024, (limit >> 20) + kProgramMebibytes)) + "Mi";
  return out;
}

json fitted_pod(json pod, const RedisCluster& cluster, const JobOptions& options) {
  const json jobs = object_of_text(cluster.spec.transfers.jobs);
  const json own_labels = pod["metadata"]["labels"];
  if (jobs.contains("resources")) pod["spec"]["containers"][0]["resources"] = jobs.at("resources");
  // The pod never becomes Ready, so a Service that selects the nodes by an inherited label sends it no clients.
  pod["spec"]["readinessGates"][0]["conditionType"] = "guccho.io/serves-clients";
  json change = jobs.value("podTemplate", json::object());
  if (!options.allow_pod_template) change.erase("spec");
  pod = merged(merged(std::move(pod), inherited_by_jobs(cluster)), change);
  json& labels = pod["metadata"]["labels"];
  for (const char* of_nodes : {kClusterLabel, kManagedByLabel}) labels.erase(of_nodes);
  labels.update(own_labels);
  return pod;
}

std::string job_settings_of(const RedisCluster& cluster) {
  const RedisClusterSpec& spec = cluster.spec;
  json out = {{"image", cluster.status.proven_image}, {"version", cluster.status.proven_version}};
  if (spec.image_pull_policy != PullPolicy::kIfNotPresent) out["pullPolicy"] = to_string(spec.image_pull_policy);
  if (!spec.image_pull_secrets.empty()) out["pullSecrets"] = spec.image_pull_secrets;
  if (const json pod = passed_on_by_nodes(spec); !pod.empty()) out["podTemplate"] = pod;
  if (!spec.transfers.jobs.empty()) out["jobs"] = object_of_text(spec.transfers.jobs);
  return out.dump();
}

RedisCluster with_proven_jobs(RedisCluster cluster) {
  const std::string& text = cluster.status.transfers.proven_jobs;
  const json proven = json::parse(text, nullptr, /*allow_exceptions=*/false);
  if (!proven.is_object() || text == job_settings_of(cluster)) return cluster;
  const auto text_of = [&](const char* part) { return proven.contains(part) ? proven.at(part).dump() : ""; };
  RedisClusterSpec& spec = cluster.spec;
  cluster.status.proven_image = string_at(proven, {"image"});
  cluster.status.proven_version = string_at(proven, {"version"});
  const std::string& policy = string_at(proven, {"pullPolicy"});
  spec.image_pull_policy = policy == "Always"  ? PullPolicy::kAlways
                           : policy == "Never" ? PullPolicy::kNever
                                               : PullPolicy::kIfNotPresent;
  spec.image_pull_secrets = proven.value("pullSecrets", std::vector<std::string>());
  spec.pod_template = text_of("podTemplate");
  spec.transfers.jobs = text_of("jobs");
  return cluster;
}

bool has_service_links(const RedisCluster& cluster) {
  return member_at(object_of_text(cluster.spec.transfers.jobs), {"podTemplate", "spec", "enableServiceLinks"}) != false;
}

bool has_forbidden_job_template(const RedisCluster& cluster, const JobOptions& options) {
  return !options.allow_pod_template &&
         !member_at(object_of_text(cluster.spec.transfers.jobs), {"podTemplate", "spec"}).empty();
}

}  // namespace guccho::ops::kubernetes
