// One builder adds the parts that a command needs: the cluster, a store, a source.
#include "operator/backend/kubernetes/transfers/jobs.h"

#include <fmt/format.h>

#include <algorithm>

#include "node/base/crc.h"
#include "operator/backend/kubernetes/json_path.h"
#include "operator/backend/kubernetes/naming.h"
#include "operator/backend/kubernetes/pods.h"
#include "operator/backend/kubernetes/transfers/backup_rules.h"
#include "operator/model/archive_flags.h"

namespace guccho::ops::kubernetes {
namespace {

constexpr int kBackupRetries = 2;
constexpr int kEndlessRetries = 1'000'000;
constexpr int kUnattendedSeconds = 300;
constexpr int kFinishedKeptSeconds = 3600;
constexpr int kLostMachineSeconds = 30;

// A Job cannot be changed, so these record what it was rendered from: its pod's spec and metadata, and the last loss.
constexpr const char* kJobChecksumAnnotation = "guccho.io/job-checksum";
constexpr const char* kJobMetadataAnnotation = "guccho.io/job-metadata-checksum";
constexpr const char* kJobLossAnnotation = "guccho.io/last-loss";
constexpr const char* kDefaultResourcesAnnotation = "guccho.io/default-resources";

bool differ_in(const char* annotation, const json& one, const json& other) {
  return string_at(one, {"metadata", "annotations", annotation}) !=
         string_at(other, {"metadata", "annotations", annotation});
}

// Kubernetes gives each container the address of every Service. Unlike a name, that works without DNS.
std::string host_of_service(const RedisCluster& cluster) {
  if (!has_service_links(cluster)) return fmt::format("{}.{}.svc", cluster.key.name, cluster.key.namespace_name);
  std::string name = cluster.key.name;
  for (char& letter : name) letter = letter == '-' ? '_' : static_cast<char>(std::toupper(letter));
  return fmt::format("[$({}_SERVICE_HOST)]", name);
}

// The parts of an archiver's pod that JobBuilder::reach_store() makes. The API server adds defaults to some others.
json access_to_store(const json& job) {
  const json& pod = member_at(job, {"spec", "template", "spec"});
  json out = json::array({string_at(pod, {"serviceAccountName"})});
  for (const json& volume : member_at(pod, {"volumes"})) {
    if (string_at(volume, {"name"}) == "backups")
      out.push_back(string_at(volume, {"persistentVolumeClaim", "claimName"}));
    if (string_at(volume, {"name"}) == "s3") out.push_back(string_at(volume, {"secret", "secretName"}));
  }
  for (const json& container : member_at(pod, {"containers"})) {
    if (string_at(container, {"name"}) != kJobContainer) continue;
    for (const json& argument : member_at(container, {"args"})) {
      const std::string& text = string_at(argument, {});
      if (text.starts_with("--to=") || text.starts_with("--s3-")) out.push_back(text);
    }
    for (const json& variable : member_at(container, {"env"})) {
      if (string_at(variable, {"name"}).starts_with("AWS_"))
        out.push_back(string_at(variable, {"valueFrom", "secretKeyRef", "name"}));
    }
  }
  return out;
}

class JobBuilder {
 public:
  JobBuilder(const RedisCluster& cluster, const JobOptions& options, std::initializer_list<const char*> command)
      : cluster_(cluster), options_(options) {
    const RedisClusterSpec& spec = cluster.spec;
    container_ = {{"name", kJobContainer},
                  {"image", job_image(cluster, options)},
                  {"imagePullPolicy", to_string(spec.image_pull_policy)},
                  {"command", {"guccho"}},
                  {"args", command},
                  {"resources", default_job_resources()},
                  {"terminationMessagePolicy", "FallbackToLogsOnError"},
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
      if (options.user == PodUser::kOfImage) pod_["securityContext"][field] = kImageUser;
    }
    for (const std::string& name : spec.image_pull_secrets) pod_["imagePullSecrets"].push_back({{"name", name}});
    mount("spool", "/var/tmp", {{"emptyDir", json::object()}});
  }

  // An empty value leaves the flag out.
  void flag(std::string_view name, std::string_view value) {
    if (!value.empty()) container_["args"].push_back(fmt::format("--{}={}", name, value));
  }
  void switch_on(std::string_view name) { container_["args"].push_back(fmt::format("--{}", name)); }
  // The kubelet would expand $(NAME) and $$ in it.
  void literal_argument(std::string_view text) {
    std::string escaped;
    for (const char letter : text) escaped.append(letter == '$' ? 2 : 1, letter);
    container_["args"].push_back(escaped);
  }

  void allow_replay() { container_["resources"] = replay_job_resources(cluster_); }

  // By default a pod stays on a lost machine for five minutes.
  void leave_lost_machine_soon() {
    for (const char* taint : {"node.kubernetes.io/not-ready", "node.kubernetes.io/unreachable"}) {
      pod_["tolerations"].push_back({{"key", taint},
                                     {"operator", "Exists"},
                                     {"effect", "NoExecute"},
                                     {"tolerationSeconds", kLostMachineSeconds}});
    }
  }

  // The nodes' own certificate works whatever the cluster asks of its clients.
  void reach_cluster(std::string_view name) {
    const auto& live = cluster_.status.live;
    const bool uses_tls = live && live->node_tls == NodeTls::kAll;
    flag(name, fmt::format("{}://{}:{}", uses_tls ? "rediss" : "redis", host_of_service(cluster_), kPort));
    secret_variable("GUCCHO_PASSWORD", applications_secret(cluster_), "password", false);
    // A network plugin may need some seconds to admit a new pod.
    switch_on("wait-for-connection");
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
    if (!field("addressing").empty()) flag("s3-addressing", field("addressing") == "Path" ? "path" : "virtual-host");
    flag("s3-sse", field("serverSideEncryption"));
    flag("s3-sse-kms-key", field("kmsKeyID"));
    if (!field("caSecretName").empty())
      flag("s3-cacert", mount_secret("s3", field("caSecretName"), {"ca.crt"}) + "ca.crt");
    if (field("secretName").empty()) return;
    for (const char* key : {"AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY"})
      secret_variable(key, field("secretName"), key, false);
    secret_variable("AWS_SESSION_TOKEN", field("secretName"), "AWS_SESSION_TOKEN", true);
  }

  void write_to_store(const json& store) {
    reach_store("to", store, cluster_.key);
    if (string_at(store, {"spec", "compression"}) == "Zstd") switch_on("compress");
    for (const json& recipient : member_at(store, {"spec", "encryption", "recipients"}))
      flag("encrypt-to", recipient.get<std::string>());
  }

  void read_from_store(const json& store, const ObjectKey& owner) {
    reach_store("from", store, owner);
    if (const std::string& secret = string_at(store, {"spec", "encryption", "identitySecretName"}); !secret.empty())
      flag("identity", mount_secret("age", secret, {"identity"}) + "identity");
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
  json printing_version(std::string_view kind) {
    container_["args"] = {"--version"};
    return of_cluster(kind);
  }
  // By default it gives up. Kubernetes keeps the pods of this policy, and with them the error.
  json of_backup(const json& backup, std::string_view kind, const char* restart_policy = "Never",
                 int retries = kBackupRetries) {
    json job = build(backup_job_name(backup, kind), restart_policy, retries);
    job["metadata"]["ownerReferences"][0].update(
        {{"kind", "RedisBackup"}, {"name", object_name(backup)}, {"uid", object_uid(backup)}});
    return job;
  }
  // A second run could overwrite newer keys. So it has no retry, and Velero saves neither the Job nor its pod.
  json of_plugin(std::string_view kind) {
    json& arguments = container_["args"];
    arguments.erase(std::find(arguments.begin(), arguments.end(), "--json"));
    json job = build("", "Never", 0);
    job["metadata"].erase("name");
    if (cluster_.uid.empty()) job["metadata"].erase("ownerReferences");
    job["metadata"]["generateName"] = transfer_job_name(cluster_, kind) + "-";
    for (json* object : {&job, &job["spec"]["template"]})
      (*object)["metadata"]["labels"]["velero.io/exclude-from-backup"] = "true";
    job["spec"]["activeDeadlineSeconds"] = kUnattendedSeconds;
    job["spec"]["ttlSecondsAfterFinished"] = kFinishedKeptSeconds;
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
    json source = {{"secretName", secret}, {"defaultMode", options_.user == PodUser::kOfImage ? 0440 : 0444}};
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
    const json pod = fitted_pod({{"metadata", {{"labels", labels}}}, {"spec", pod_}}, cluster_, options_);
    json metadata = metadata_of(cluster_, name);
    metadata["labels"] = pod.at("metadata").at("labels");
    metadata["annotations"][kJobChecksumAnnotation] = fmt::format("{:016x}", crc64(0, pod.at("spec").dump()));
    metadata["annotations"][kJobMetadataAnnotation] = fmt::format("{:016x}", crc64(0, pod.at("metadata").dump()));
    const json::json_pointer resources("/spec/containers/0/resources");
    if (pod.contains(resources) && pod.at(resources) == container_.at("resources"))
      metadata["annotations"][kDefaultResourcesAnnotation] = "true";
    return {{"apiVersion", "batch/v1"},
            {"kind", "Job"},
            {"metadata", metadata},
            {"spec", {{"backoffLimit", retries}, {"template", pod}}}};
  }

  const RedisCluster& cluster_;
  const JobOptions& options_;
  json container_;
  json pod_;
};

}  // namespace

std::string transfer_job_name(const RedisCluster& cluster, std::string_view kind) {
  return fmt::format("{}-{}", cluster.key.name, kind);
}

std::string backup_job_name(const json& backup, std::string_view kind) {
  const std::string id = backup_id(backup);
  return fmt::format("{}-{}-{}", string_at(backup, {"spec", "clusterName"}), kind, id.substr(id.rfind('-') + 1));
}

bool is_outdated_job(const json& present, const json& wanted, bool works) {
  return differ_in(kJobChecksumAnnotation, present, wanted) ||
         (!works && differ_in(kJobMetadataAnnotation, present, wanted));
}

bool have_same_store(const json& one, const json& other) {
  return access_to_store(one) == access_to_store(other);
}

bool misses_last_loss(const json& present, const json& wanted) {
  return differ_in(kJobLossAnnotation, present, wanted);
}

bool is_orphaned_job(const json& job) {
  return member_at(job, {"metadata", "ownerReferences"}).empty() &&
         member_at(job, {"metadata", "annotations"}).contains(kJobChecksumAnnotation);
}

std::optional<json> without_default_resources(json job) {
  if (!member_at(job, {"metadata", "annotations"}).contains(kDefaultResourcesAnnotation)) return std::nullopt;
  job["metadata"]["annotations"].erase(kDefaultResourcesAnnotation);
  job["spec"]["template"]["spec"]["containers"][0]["resources"] = json::object();
  return std::make_optional(std::move(job));
}

json backup_job(const RedisCluster& cluster, const json& store, const json& backup, const JobOptions& options) {
  JobBuilder job(cluster, options, {"backup"});
  job.reach_cluster("from");
  job.write_to_store(store);
  job.flag("id", backup_id(backup));
  const std::string loss = name_of_last_loss(cluster);
  job.flag("cluster-id", cluster.uid);
  job.flag("loss", loss);
  job.flag("series", string_at(backup, {"spec", "series"}));
  if (const json& keep = member_at(backup, {"spec", "keep"}); keep.is_number_integer()) job.flag("keep", keep.dump());
  job.flag("keep-for", string_at(backup, {"spec", "keepFor"}));
  json out = job.of_backup(backup, "backup");
  if (!loss.empty()) out["metadata"]["annotations"][kJobLossAnnotation] = loss;
  return out;
}

json lookup_job(const RedisCluster& cluster, const json& store, const json& backup, const JobOptions& options) {
  JobBuilder job(cluster, options, {"backup", "list"});
  job.reach_store("in", store, cluster.key);
  job.flag("id", backup_id(backup));
  return job.of_backup(backup, "lookup", "OnFailure", kEndlessRetries);
}

json removal_job(const RedisCluster& cluster, const json& store, const json& backup, const JobOptions& options) {
  JobBuilder job(cluster, options, {"backup", "prune"});
  job.reach_store("in", store, cluster.key);
  job.flag("id", backup_id(backup));
  json out = job.of_backup(backup, "prune");
  out["spec"]["backoffLimit"] = 0;
  out["spec"]["activeDeadlineSeconds"] = 3600;  // the object waits for it
  return out;
}

json restore_job(const RedisCluster& cluster, const RestoreSpec& restore, const json& store,
                 const JobOptions& options) {
  JobBuilder job(cluster, options, {"restore", "--if-empty"});
  job.reach_cluster("to");
  job.read_from_store(store, {restore.namespace_name.empty() ? cluster.key.namespace_name : restore.namespace_name,
                              restore.cluster.empty() ? cluster.key.name : restore.cluster});
  if (restore.backup != kLatestBackup) job.flag("id", restore.backup);
  job.flag("at", restore.at);
  if (!restore.at.empty()) job.allow_replay();
  if (restore.may_start_empty) job.switch_on("missing-ok");
  if (restore.skips_modules) job.switch_on("skip-modules");
  return job.of_cluster("restore");
}

json follow_job(const RedisCluster& cluster, const FollowSpec& follow, const JobOptions& options) {
  JobBuilder job(cluster, options, {"import"});
  job.reach_cluster("to");
  job.reach_source(follow);
  if (follow.skips_modules) job.switch_on("skip-modules");
  job.flag("accept-rewind", follow.accepted_rewind);
  return job.of_cluster("follow");
}

json takeover_job(const RedisCluster& cluster, bool has_import, const JobOptions& options) {
  JobBuilder job(cluster, options, {"takeover", has_import ? "--wait=30" : "--wait=10", "--or-force"});
  job.reach_cluster("to");
  return job.of_cluster("takeover");
}

json archive_job(const RedisCluster& cluster, const ArchiveSpec& archive, const json& store,
                 const JobOptions& options) {
  JobBuilder job(cluster, options, {"backup", "--follow"});
  job.reach_cluster("from");
  job.write_to_store(store);
  for (const std::string& flag : archive_flags(cluster, archive)) job.literal_argument(flag);
  job.leave_lost_machine_soon();
  return job.of_cluster("archive");
}

json archive_pruning_job(const RedisCluster& cluster, const ArchiveSpec& archive, const json& store,
                         const JobOptions& options) {
  JobBuilder job(cluster, options, {"backup", "prune"});
  job.reach_store("in", store, cluster.key);
  for (const std::string& flag : retention_flags(cluster, archive)) job.literal_argument(flag);
  return job.of_cluster("archive-prune");
}

json canary_job(const RedisCluster& cluster, const JobOptions& options) {
  return JobBuilder(cluster, options, {}).printing_version("canary");
}

json store_job(const RedisCluster& cluster, const json& store, const ObjectKey& origin, const char* verb,
               const std::vector<std::string>& flags, const JobOptions& options) {
  JobBuilder job(cluster, options, {"backup", verb});
  job.reach_store("in", store, origin);
  for (const std::string& flag : flags) job.literal_argument(flag);
  return job.of_plugin(verb);
}

json recovery_job(const RedisCluster& cluster, const std::vector<std::string>& flags, const JobOptions& options) {
  JobBuilder job(cluster, options, {"recover"});
  job.reach_cluster("to");
  for (const std::string& flag : flags) job.literal_argument(flag);
  return job.of_plugin("recover");
}

json key_restore_job(const RedisCluster& cluster, const json& store, const ObjectKey& origin,
                     const std::vector<std::string>& flags, const JobOptions& options) {
  JobBuilder job(cluster, options, {"restore"});
  job.reach_cluster("to");
  job.read_from_store(store, origin);
  for (const std::string& flag : flags) {
    job.literal_argument(flag);
    if (flag.starts_with("--at=")) job.allow_replay();
  }
  return job.of_plugin("restore-keys");
}

}  // namespace guccho::ops::kubernetes
