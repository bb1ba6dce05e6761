// Every act may be repeated: a copy that lags makes a conflict, and the next pass goes on.
#include "operator/backend/kubernetes/transfers/workshop.h"

#include <fmt/format.h>

#include "node/base/encoding.h"
#include "operator/backend/kubernetes/json_path.h"
#include "operator/backend/kubernetes/naming.h"
#include "operator/backend/kubernetes/template_check.h"
#include "operator/model/print.h"

namespace guccho::ops::kubernetes {
namespace {

constexpr Millis kLogPeriod{5000};
constexpr Millis kPodPatience{3000};
constexpr Millis kRefusalPeriod{15'000};

kube::ReflectorOptions watching(const kube::ResourceKind& kind, const std::vector<std::string>& namespaces,
                                const char* label, const std::function<void()>& changed) {
  return {.kind = kind,
          .namespaces = namespaces,
          .labels = label,
          .changed = [changed](const kube::Change&) { changed(); },
          .index_label = label,
          .renewal = std::chrono::minutes(5)};
}

const std::string& owner_uid_of(const json& object) {
  const json& owners = member_at(object, {"metadata", "ownerReferences"});
  return string_at(owners.empty() ? owners : owners.front(), {"uid"});
}

JobOutcome name_is_taken(const json& job) {
  return {.problem = "another Job is named " + object_name(job), .is_refused = true};
}

}  // namespace

Workshop::Workshop(kube::Client& api, const std::vector<std::string>& namespaces, JobOptions job_options,
                   const std::function<void()>& changed)
    : client(api),
      options(std::move(job_options)),
      backups_(api, watching(kube::kRedisBackups, namespaces, "", changed)),
      stores_(api, watching(kube::kRedisBackupStores, namespaces, "", changed)),
      jobs_(api, watching(kube::kJobs, namespaces, kTransferLabel, changed)),
      pods_(api, watching(kube::kPods, namespaces, kTransferLabel, changed)) {}

void Workshop::begin_pass(const CallContext& pass_call, UnixMillis pass_time) {
  call = pass_call;
  now = pass_time;
  std::erase_if(logs_, [&](const auto& known) { return now - known.second.first > 10 * kLogPeriod; });
  std::erase_if(refusals_, [&](const auto& known) { return now - known.second.first > kRefusalPeriod; });
  const kube::ApiResult<bool> chooses = platform_.chooses_users(call);
  platform_known_ = chooses ? Status() : fail(chooses.error().text);
  if (chooses) options.user = *chooses ? PodUser::kOfPlatform : PodUser::kOfImage;
}

Status Workshop::fresh(const std::string& namespace_name) const {
  for (const kube::Reflector* copy : {&backups_, &stores_, &jobs_, &pods_}) {
    if (Status is_fresh = copy->fresh(namespace_name); !is_fresh) return is_fresh;
  }
  return platform_known_;
}

kube::Object Workshop::store_of(const json& backup) const {
  return store({kube::key_of(backup).namespace_name, string_at(backup, {"spec", "storeName"})});
}

// Where a namespace refuses our default resources, its own defaults apply.
JobOutcome Workshop::create(json job) {
  const auto is_refused = [&](const json& tried) {
    return refusal_of_pod(client, tried, object_name(job) + "-dry-run", call).has_value();
  };
  if (const auto bare = without_default_resources(job); bare && is_refused(job) && !is_refused(*bare)) job = *bare;
  const kube::ApiResult<kube::Created> made = client.create_or_get(kube::kJobs, job, call);
  if (!made) return {.problem = printable(made.error().text), .is_refused = true};
  return owner_uid_of(made->object) == owner_uid_of(job) ? JobOutcome() : name_is_taken(job);
}

const std::string& Workshop::refusal_of(const json& job) {
  const auto [known, is_new] = refusals_.try_emplace(object_uid(job), now, "");
  std::string& refusal = known->second.second;
  if (is_new) refusal = printable(refusal_of_pod(client, job, object_name(job) + "-dry-run", call).value_or(""));
  return refusal;
}

JobOutcome Workshop::run(const json& wanted, bool replaces) {
  const ObjectKey key = kube::key_of(wanted);
  const kube::Object present = jobs_.get(key);
  if (!present) return create(wanted);
  if (is_orphaned_job(*present)) return remove_job(key, ""), JobOutcome();
  if (owner_uid_of(*present) != owner_uid_of(wanted)) return name_is_taken(wanted);
  JobOutcome out = outcome(*present);
  if (out.phase == JobOutcome::Phase::kSucceeded) return out;
  const bool works = !out.running_pod.empty() && out.problem.empty();
  if (replaces && (is_outdated_job(*present, wanted, works) || out.phase == JobOutcome::Phase::kFailed)) {
    remove_job(key, owner_uid_of(wanted));
    return {};
  }
  // At first, the Job's own pod may fill a quota before our copy has it.
  const UnixMillis made = parse_time(string_at(*present, {"metadata", "creationTimestamp"})).value_or(now);
  if (!out.has_pods && now - made > kPodPatience && !refusal_of(*present).empty()) {
    out.problem = fmt::format("{:.1000}. spec.jobs of the RedisCluster changes the pod", refusal_of(*present));
    out.is_refused = true;
  }
  return out;
}

JobOutcome Workshop::outcome(const json& job) const {
  const std::vector<kube::Object> objects =
      pods_.with_label(kube::key_of(job).namespace_name, kube::label_of(job, kTransferLabel));
  std::vector<const json*> pods;
  pods.reserve(objects.size());
  for (const kube::Object& pod : objects) pods.push_back(pod.get());
  return outcome_of_job(job, pods, now);
}

// Its pod ends before its name is free again.
void Workshop::remove_job(const ObjectKey& key, const std::string& owner_uid) {
  const kube::Object present = jobs_.get(key);
  if (!present || is_being_deleted(*present)) return;
  if (owner_uid_of(*present) != owner_uid && !is_orphaned_job(*present)) return;
  (void)client.remove(kube::kJobs, key, {.uid = object_uid(*present), .propagation = "Foreground"}, call);
}

JobNews Workshop::news_of(const std::string& namespace_name, const JobOutcome& outcome) {
  if (outcome.running_pod.empty()) return {};
  auto& [read_at, news] = logs_[{namespace_name, outcome.running_pod}];
  if (now - read_at < kLogPeriod) return news;
  read_at = now;
  const kube::Request request{.path = fmt::format("{}/{}/log", kube::kPods.path(namespace_name), outcome.running_pod),
                              .query = {{"container", kJobContainer}, {"tailLines", "20"}, {"limitBytes", "65536"}}};
  (void)client.stream(request, [&news](std::string_view line) { return read_job_line(line, news), true; },
                      {Millis(2000), call.stop});
  return news;
}

}  // namespace guccho::ops::kubernetes
