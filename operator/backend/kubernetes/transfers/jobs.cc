// One builder adds the parts that a command needs: the cluster, a store, a source.
#include "operator/backend/kubernetes/transfers/jobs.h"

#include <fmt/format.h>

#include <algorithm>

#include "node/base/crc.h"
#include "operator/backend/kubernetes/json_path.h"
#include "operator/backend/kubernetes/naming.h"
#include "operator/backend/kubernetes/pods.h"

namespace guccho::ops::kubernetes {
namespace {

constexpr int kBackupRetries = 2;
constexpr int kEndlessRetries = 1'000'000;

// Kubernetes gives each container the address of every Service. Unlike a name, that works without DNS.
std::string service_variable(const std::string& service) {
  std::string name = service;
  for (char& letter : name) letter = letter == '-' ? '_' : static_cast<char>(std::toupper(letter));
  return fmt::format("$({}_SERVICE_HOST)", name);
}

class JobBuilder {
 public:
  JobBuilder(const RedisCluster& cluster, PodUser user, std::initializer_list<const char*> command)
      : cluster_(cluster), user_(user) {
    const RedisClusterSpec& spec = cluster.spec;
    container_ = {
        {"name", "guccho"},
        {"image", spec.image.empty() ? cluster.status.image : spec.image},
        {"imagePullPolicy", to_string(spec.image_pull_policy)},
        {"command", {"guccho"}},
        {"args", command},
        {"terminationMessagePolicy", "FallbackToLogsOnError"},
        {"resources",
         {{"requests", {{"cpu", "100m"}, {"memory", "128Mi"}}}, {"limits", {{"cpu", "2"}, {"memory", "1Gi"}}}}},
        {"securityContext",
         {{"allowPrivilegeEscalation", false},
          {"readOnlyRootFilesystem", true},
          {"capabilities", {{"drop", {"ALL"}}}}}}};
    container_["args"].push_back("--json");
    flag("result-file", "/dev/termination-log");
    pod_ = {{"automountServiceAccountToken", false},
            {"securityContext",
             {{"runAsNonRoot", true},
              {"fsGroupChangePolicy", "OnRootMismatch"},
              {"seccompProfile", {{"type", "RuntimeDefault"}}}}}};
    for (const char* field : {"runAsUser", "runAsGroup", "fsGroup"}) {
      if (user == PodUser::kOfImage) pod_["securityContext"][field] = kImageUser;
    }
    for (const std::string& name : spec.image_pull_secrets) pod_["imagePullSecrets"].push_back({{"name", name}});
    const json pods = json::parse(spec.pod_template.empty() ? "{}" : spec.pod_template);
    for (const char* field : {"nodeSelector", "tolerations"}) {
      if (const json& value = member_at(pods, {"spec", field}); !value.is_null()) pod_[field] = value;
    }
    mount("spool", "/var/tmp", {{"emptyDir", json::object()}});
  }

  // An empty value leaves the flag out.
  void flag(std::string_view name, std::string_view value) {
    if (!value.empty()) container_["args"].push_back(fmt::format("--{}={}", name, value));
  }
  void switch_on(std::string_view name) { container_["args"].push_back(fmt::format("--{}", name)); }

  // The nodes' own certificate works whatever the cluster asks of its clients.
  void reach_cluster(std::string_view name) {
    const auto& live = cluster_.status.live;
    const bool uses_tls = live && live->node_tls == NodeTls::kAll;
    flag(name, fmt::format("{}://[{}]:{}", uses_tls ? "rediss" : "redis", service_variable(cluster_.key.name), kPort));
    secret_variable("GUCCHO_PASSWORD", applications_secret(cluster_), "password", false);
    if (!uses_tls) return;
    const std::string folder = mount_secret("nodes", settings_secret_name(cluster_.key.name),
                                            {kNodeTlsFiles[0], kNodeTlsFiles[1], kNodeTlsFiles[2]});
    flag("cert", folder + kNodeTlsFiles[0]);
    flag("key", folder + kNodeTlsFiles[1]);
    flag("cacert", folder + kNodeTlsFiles[2]);
    flag("sni", kAdminServerName);
  }

  // Each cluster has the folder NAMESPACE/NAME.
  void reach_store(std::string_view name, const json& store, const ObjectKey& owner) {
    if (const std::string& account = string_at(store, {"spec", "serviceAccountName"}); !account.empty())
      pod_["serviceAccountName"] = account;
    if (const std::string& claim = string_at(store, {"spec", "volume", "claimName"}); !claim.empty()) {
      mount("backups", "/backups", {{"persistentVolumeClaim", {{"claimName", claim}}}});
      return flag(name, "/backups/" + owner.str());
    }
    const auto field = [&](const char* key) { return string_at(store, {"spec", "s3", key}); };
    flag(name, fmt::format("s3://{}/{}/{}", field("bucket"), field("prefix"), owner.str()));
    flag("s3-endpoint", field("endpoint"));
    flag("s3-region", field("region"));
    if (!field("caSecretName").empty())
      flag("s3-cacert", mount_secret("s3", field("caSecretName"), {"ca.crt"}) + "ca.crt");
    if (field("secretName").empty()) return;
    for (const char* key : {"AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY"})
      secret_variable(key, field("secretName"), key, false);
    secret_variable("AWS_SESSION_TOKEN", field("secretName"), "AWS_SESSION_TOKEN", true);
  }

  void reach_source(const FollowSpec& follow) {
    flag("from", (follow.tls ? "rediss://" : "redis://") + follow.address);
    if (!follow.secret_name.empty()) {
      secret_variable("GUCCHO_SOURCE_PASSWORD", follow.secret_name, "password", false);
      secret_variable("GUCCHO_SOURCE_USER", follow.secret_name, "username", true);
    }
    const FollowTls tls = follow.tls.value_or(FollowTls());
    flag("source-sni", tls.server_name);
    if (!tls.ca_secret_name.empty())
      flag("source-cacert", mount_secret("source-ca", tls.ca_secret_name, {"ca.crt"}) + "ca.crt");
    if (tls.secret_name.empty()) return;
    const std::string folder = mount_secret("source", tls.secret_name, {"tls.crt", "tls.key"});
    flag("source-cert", folder + "tls.crt");
    flag("source-key", folder + "tls.key");
  }

  // It tries until it succeeds, in one pod.
  json of_cluster(std::string_view kind) {
    return build(transfer_job_name(cluster_, kind), "OnFailure", kEndlessRetries);
  }
  // It gives up. Kubernetes keeps the pods of this policy, and with them the error.
  json of_backup(const json& backup, std::string_view kind) {
    json job = build(backup_job_name(backup, kind), "Never", kBackupRetries);
    job["metadata"]["ownerReferences"][0].update(
        {{"kind", "RedisBackup"}, {"name", object_name(backup)}, {"uid", object_uid(backup)}});
    return job;
  }

 private:
  void mount(const std::string& name, const std::string& path, json volume) {
    volume["name"] = name;
    pod_["volumes"].push_back(std::move(volume));
    container_["volumeMounts"].push_back({{"name", name}, {"mountPath", path}});
  }

  // Only these keys: a Secret may have others that the Job must not get.
  std::string mount_secret(const std::string& name, const std::string& secret,
                           std::initializer_list<const char*> keys) {
    json source = {{"secretName", secret}, {"defaultMode", user_ == PodUser::kOfImage ? 0440 : 0444}};
    for (const char* key : keys) source["items"].push_back({{"key", key}, {"path", key}});
    mount(name, "/etc/guccho/" + name, {{"secret", source}});
    return fmt::format("/etc/guccho/{}/", name);
  }

  void secret_variable(const char* name, const std::string& secret, const char* key, bool optional) {
    container_["env"].push_back(
        {{"name", name}, {"valueFrom", {{"secretKeyRef", {{"name", secret}, {"key", key}, {"optional", optional}}}}}});
  }

  json build(const std::string& name, const char* restart_policy, int retries) {
    const json labels = {{"app.kubernetes.io/name", "guccho"},
                         {"app.kubernetes.io/component", "transfer"},
                         {kTransferLabel, cluster_.key.name}};
    pod_["restartPolicy"] = restart_policy;
    pod_["containers"] = json::array({container_});
    const json spec = {{"backoffLimit", retries}, {"template", {{"metadata", {{"labels", labels}}}, {"spec", pod_}}}};
    json metadata = metadata_of(cluster_, name);
    metadata["labels"] = labels;
    metadata["annotations"][kJobChecksumAnnotation] = fmt::format("{:016x}", crc64(0, spec.dump()));
    return {{"apiVersion", "batch/v1"}, {"kind", "Job"}, {"metadata", metadata}, {"spec", spec}};
  }

  const RedisCluster& cluster_;
  const PodUser user_;
  json container_;
  json pod_;
};

}  // namespace

std::string transfer_job_name(const RedisCluster& cluster, std::string_view kind) {
  return fmt::format("{}-{}", cluster.key.name, kind);
}

std::string backup_id(const json& backup) {
  return fmt::format("{:.150}-{:.8}", object_name(backup), object_uid(backup));
}

std::string backup_job_name(const json& backup, std::string_view kind) {
  return fmt::format("{}-{}-{:.8}", string_at(backup, {"spec", "clusterName"}), kind, object_uid(backup));
}

json backup_job(const RedisCluster& cluster, const json& store, const json& backup, PodUser user) {
  JobBuilder job(cluster, user, {"backup"});
  job.reach_cluster("from");
  job.reach_store("to", store, cluster.key);
  job.flag("id", backup_id(backup));
  job.flag("series", string_at(backup, {"spec", "series"}));
  if (const json& keep = member_at(backup, {"spec", "keep"}); keep.is_number_integer()) job.flag("keep", keep.dump());
  return job.of_backup(backup, "backup");
}

json removal_job(const RedisCluster& cluster, const json& store, const json& backup, PodUser user) {
  JobBuilder job(cluster, user, {"backup", "prune"});
  job.reach_store("in", store, cluster.key);
  job.flag("id", backup_id(backup));
  json out = job.of_backup(backup, "prune");
  out["spec"]["backoffLimit"] = 0;
  out["spec"]["activeDeadlineSeconds"] = 3600;  // the object waits for it
  return out;
}

json restore_job(const RedisCluster& cluster, const RestoreSpec& restore, const json& store, PodUser user) {
  JobBuilder job(cluster, user, {"restore", "--if-empty"});
  job.reach_cluster("to");
  job.reach_store("from", store,
                  {restore.namespace_name.empty() ? cluster.key.namespace_name : restore.namespace_name,
                   restore.cluster.empty() ? cluster.key.name : restore.cluster});
  if (restore.backup != kLatestBackup) job.flag("id", restore.backup);
  if (restore.may_start_empty) job.switch_on("missing-ok");
  return job.of_cluster("restore");
}

json follow_job(const RedisCluster& cluster, const FollowSpec& follow, PodUser user) {
  JobBuilder job(cluster, user, {"import"});
  job.reach_cluster("to");
  job.reach_source(follow);
  return job.of_cluster("follow");
}

json takeover_job(const RedisCluster& cluster, PodUser user) {
  JobBuilder job(cluster, user, {"takeover", "--wait=30", "--or-force"});
  job.reach_cluster("to");
  return job.of_cluster("takeover");
}

}  // namespace guccho::ops::kubernetes
