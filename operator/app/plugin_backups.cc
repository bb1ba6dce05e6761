// A backup is a RedisBackup. A restore has no resource, since a tool that applied it again would repeat the restore.
#include "operator/app/plugin_backups.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <thread>

#include "node/base/encoding.h"
#include "node/base/version.h"
#include "operator/app/plugin_job.h"
#include "operator/app/run.h"
#include "operator/backend/kubernetes/json_path.h"
#include "operator/backend/kubernetes/metadata.h"
#include "operator/backend/kubernetes/transfers/backup_rules.h"
#include "operator/backend/kubernetes/transfers/jobs.h"
#include "operator/model/rules.h"

namespace guccho::ops::app {
namespace {

using kubernetes::member_at;
using kubernetes::string_at;
using nlohmann::json;

constexpr Millis kBackupStartTime = std::chrono::minutes(5);

Result<json> fetch_store(const Kubectl& kubectl, const RedisCluster& cluster, std::string name) {
  const TransfersSpec& spec = cluster.spec.transfers;
  if (name.empty() && spec.backup) name = spec.backup->store_name;
  if (name.empty() && spec.restore) name = spec.restore->store_name;
  if (name.empty())
    return fail(cluster.key.name + " has no spec.backup.storeName: name a RedisBackupStore with --store");
  return kubectl.object_of({"get", "redisbackupstores.guccho.io/" + name});
}

// Returns an error if spec.hibernate has stopped the nodes, or is about to. A hibernation that is blocked stops none.
Status check_not_hibernating(const RedisCluster& cluster) {
  const bool is_judged = cluster.status.observed_generation == cluster.generation;
  if (!cluster.spec.hibernate || (is_judged && !cluster.status.hibernation)) return {};
  return fail(fmt::format(R"({0} hibernates, and this command needs its nodes. Wake it first: )"
                          R"(kubectl -n {1} patch rdc/{0} --type merge --patch '{{"spec": {{"hibernate": false}}}}')",
                          cluster.key.name, cluster.key.namespace_name));
}

// A RedisBackup waits for the end of a wake-up, but a Job would find no node.
Status check_awake(const RedisCluster& cluster) {
  if (Status checked = check_not_hibernating(cluster); !checked) return checked;
  const Condition* ready = cluster.status.condition("Ready");
  if (!cluster.status.hibernation || (ready != nullptr && ready->status == ConditionStatus::kTrue)) return {};
  return fail(fmt::format("{0} is waking up. Wait for it first: kubectl -n {1} wait --for=condition=Ready rdc/{0}",
                          cluster.key.name, cluster.key.namespace_name));
}

Result<json> wait_for_backup(const Kubectl& kubectl, const std::string& name) {
  const auto latest_start = std::chrono::steady_clock::now() + kBackupStartTime;
  for (std::string shown;; std::this_thread::sleep_for(Millis(1000))) {
    Result<json> backup = kubectl.object_of({"get", "redisbackups.guccho.io/" + name});
    if (!backup || kubernetes::has_ended(*backup)) return backup;
    if (string_at(*backup, {"status", "id"}).empty() && std::chrono::steady_clock::now() > latest_start)
      return fail("it has not started in five minutes, and waits until you delete it");
    std::string news = string_at(*backup, {"status", "progress"});
    if (news.empty()) news = string_at(*backup, {"status", "message"});
    if (!news.empty() && news != shown) fmt::print(stderr, "{}\n", printable(news));
    shown = news;
  }
}

int order_backup(const Kubectl& kubectl, const RedisCluster& cluster, const json& store) {
  const Result<json> made = kubectl.create(
      {{"apiVersion", kApiVersion},
       {"kind", "RedisBackup"},
       {"metadata", {{"generateName", cluster.key.name + "-"}, {"labels", kubernetes::extra_metadata(cluster).labels}}},
       {"spec", {{"clusterName", cluster.key.name}, {"storeName", kubernetes::object_name(store)}}}});
  if (!made) return complain(made.error().text);
  const std::string& name = kubernetes::object_name(*made);
  fmt::print(stderr, "waiting for RedisBackup {}\n", name);
  const Result<json> ended = wait_for_backup(kubectl, name);
  if (!ended) return complain(fmt::format("RedisBackup {}: {}", name, ended.error().text));
  const json& status = ended->at("status");
  if (kubernetes::phase_of_backup(*ended) != "Completed")
    return complain(fmt::format("RedisBackup {} has failed: {}", name, string_at(status, {"message"})));
  fmt::print("the backup {} has {} keys as of {}\n", printable(string_at(status, {"id"})),
             status.value("keys", uint64_t{0}), string_at(status, {"time"}));
  return 0;
}

Result<ObjectKey> origin_of_backups(const RedisCluster& cluster, const std::string& given) {
  if (given.empty()) return cluster.key;
  const auto is_name = matcher("^([-a-z0-9]+/)?[-a-z0-9]+$");
  if (!is_name || !(*is_name)(given)) return fail(fmt::format("--from-cluster: '{}' is not [NAMESPACE/]NAME", given));
  const size_t slash = given.find('/');
  if (slash == std::string::npos) return ObjectKey{cluster.key.namespace_name, given};
  return ObjectKey{given.substr(0, slash), given.substr(slash + 1)};
}

// The Job is made with the user's rights, which must not carry out a pod template that the operator refuses.
Result<kubernetes::JobOptions> options_of_jobs(const Kubectl& kubectl, const RedisCluster& cluster) {
  kubernetes::JobOptions options{.image = cluster.status.image, .allow_pod_template = false};
  const bool is_judged = cluster.status.observed_generation == cluster.generation;
  if (!is_judged && kubernetes::has_forbidden_job_template(cluster, options))
    return fail("the operator has not looked at the newest spec yet");
  const Condition* invalid = cluster.status.condition("PodTemplateInvalid");
  options.allow_pod_template = invalid == nullptr || invalid->status != ConditionStatus::kTrue;
  const Result<std::string> groups = kubectl.output_of({"api-versions"});
  if (!groups) return std::unexpected(groups.error());
  if (groups->contains("\nsecurity.openshift.io/")) options.user = kubernetes::PodUser::kOfPlatform;
  return options;
}

// The operator may run in any namespace.
Result<std::string> image_of_operator(const Kubectl& kubectl) {
  constexpr std::string_view kFlag = "--node-image=";
  const json operators =
      kubectl.object_of({"get", "deployments", "--all-namespaces", "--selector=app.kubernetes.io/name=guccho-operator"})
          .value_or(json());
  for (const json& deployment : member_at(operators, {"items"})) {
    for (const json& container : member_at(deployment, {"spec", "template", "spec", "containers"})) {
      for (const json& argument : member_at(container, {"args"})) {
        if (string_at(argument, {}).starts_with(kFlag)) return string_at(argument, {}).substr(kFlag.size());
      }
    }
  }
  return fail("no operator is to be seen, so name Guccho's image with --image");
}

int rewind_cluster(const Kubectl& kubectl, const RedisCluster& cluster, const json& store, const ObjectKey& origin,
                   const Plugin& command, const kubernetes::JobOptions& options) {
  std::vector<std::string> flags = command.job_flags;
  const bool is_dry_run = std::ranges::count(flags, "--dry-run") != 0;
  if (!is_dry_run && !command.skips_backup && order_backup(kubectl, cluster, store) != 0)
    return complain("no key was changed, since the present keys have no backup. --no-backup gives them up");
  std::fflush(stdout);
  flags.emplace_back("--replace");
  const int status = attend_job(kubectl, kubernetes::key_restore_job(cluster, store, origin, flags, options));
  if (status == 0 || is_dry_run) return status;
  return complain(fmt::format("if the rewind had begun, {} refuses clients until it is repeated with: --no-backup {}",
                              cluster.key.name, fmt::join(command.job_flags, " ")),
                  status);
}

}  // namespace

int run_with_store(const Kubectl& kubectl, const RedisCluster& cluster, const Plugin& command) {
  const Result<ObjectKey> origin = origin_of_backups(cluster, command.from_cluster);
  if (!origin) return complain(origin.error().text, kBadUsage);
  const bool is_about_store = command.verb == Plugin::Verb::kBackup;
  if (command.store_verb.empty()) {
    const Status has_nodes = is_about_store ? check_not_hibernating(cluster) : check_awake(cluster);
    if (!has_nodes) return complain(has_nodes.error().text);
  }
  const Result<json> store = fetch_store(kubectl, cluster, command.store);
  if (!store) return complain(store.error().text);
  if (is_about_store && command.store_verb.empty()) return order_backup(kubectl, cluster, *store);
  const Result<kubernetes::JobOptions> options = options_of_jobs(kubectl, cluster);
  if (!options) return complain(options.error().text);
  if (is_about_store) {
    return attend_job(kubectl, kubernetes::store_job(cluster, *store, *origin, command.store_verb.c_str(),
                                                     command.job_flags, *options));
  }
  if (command.verb == Plugin::Verb::kRewind)
    return rewind_cluster(kubectl, cluster, *store, *origin, command, *options);
  return attend_job(kubectl, kubernetes::key_restore_job(cluster, *store, *origin, command.job_flags, *options));
}

int run_recovery(const Kubectl& kubectl, const RedisCluster& cluster, const Plugin& command) {
  if (const Status awake = check_awake(cluster); !awake) return complain(awake.error().text);
  const Result<kubernetes::JobOptions> options = options_of_jobs(kubectl, cluster);
  if (!options) return complain(options.error().text);
  return attend_job(kubectl, kubernetes::recovery_job(cluster, command.job_flags, *options));
}

int run_without_cluster(const Kubectl& kubectl, Plugin command) {
  const Result<json> stores = kubectl.object_of({"get", "redisbackupstores.guccho.io"});
  if (!stores) return complain(stores.error().text);
  std::vector<json> fitting = member_at(*stores, {"items"});
  std::erase_if(fitting, [&](const json& store) {
    return !command.store.empty() && kubernetes::object_name(store) != command.store;
  });
  if (fitting.size() != 1) {
    return complain(
        command.store.empty()
            ? fmt::format("the namespace has {} RedisBackupStores, so name one with --store", fitting.size())
            : "the namespace has no RedisBackupStore " + command.store);
  }
  if (command.from_cluster.empty()) command.from_cluster = command.name;
  command.store = kubernetes::object_name(fitting.front());
  const Result<std::string> image = command.image.empty() ? image_of_operator(kubectl) : command.image;
  if (!image) return complain(image.error().text);
  RedisCluster gone;
  gone.key = {string_at(fitting.front(), {"metadata", "namespace"}),
              command.from_cluster.substr(command.from_cluster.find('/') + 1)};
  gone.status.image = *image;
  gone.status.version = release_version();
  gone.status.observed_generation = gone.generation;
  return run_with_store(kubectl, gone, command);
}

}  // namespace guccho::ops::app
