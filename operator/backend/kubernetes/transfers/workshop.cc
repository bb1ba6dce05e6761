// Every act may be repeated: a copy that lags makes a conflict, and the next pass goes on.
#include "operator/backend/kubernetes/transfers/workshop.h"

#include <fmt/format.h>

#include "node/base/encoding.h"
#include "operator/backend/kubernetes/json_path.h"
#include "operator/backend/kubernetes/naming.h"

namespace guccho::ops::kubernetes {
namespace {

constexpr Millis kLogPeriod{5000};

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

}  // namespace

Workshop::Workshop(kube::Client& api, const std::vector<std::string>& namespaces, const std::function<void()>& changed)
    : client(api),
      backups_(api, watching(kube::kRedisBackups, namespaces, "", changed)),
      stores_(api, watching(kube::kRedisBackupStores, namespaces, "", changed)),
      jobs_(api, watching(kube::kJobs, namespaces, kTransferLabel, changed)),
      pods_(api, watching(kube::kPods, namespaces, kTransferLabel, changed)) {}

bool Workshop::begin_pass(const CallContext& pass_call, UnixMillis pass_time) {
  call = pass_call;
  now = pass_time;
  std::erase_if(logs_, [&](const auto& known) { return now - known.second.first > 10 * kLogPeriod; });
  for (const kube::Reflector* copy : {&backups_, &stores_, &jobs_, &pods_}) {
    if (const Status fresh = copy->fresh(); !fresh) return problem_ = fresh.error().text, false;
  }
  const kube::ApiResult<bool> chooses = platform_.chooses_users(call);
  if (!chooses) return problem_ = chooses.error().text, false;
  user = *chooses ? PodUser::kOfPlatform : PodUser::kOfImage;
  return true;
}

JobOutcome Workshop::run(const json& wanted, bool replaces) {
  const ObjectKey key = kube::key_of(wanted);
  const kube::Object present = jobs_.get(key);
  if (!present) {
    const kube::ApiResult<kube::Created> made = client.create_or_get(kube::kJobs, wanted, call);
    if (!made) return {.problem = printable(made.error().text)};
    return {.problem = owner_uid_of(made->object) == owner_uid_of(wanted)
                           ? ""
                           : fmt::format("another Job is named {}", key.name)};
  }
  if (owner_uid_of(*present) != owner_uid_of(wanted))
    return {.problem = fmt::format("another Job is named {}", key.name)};
  JobOutcome out = outcome(*present);
  const auto checksum = [](const json& job) {
    return string_at(job, {"metadata", "annotations", kJobChecksumAnnotation});
  };
  const bool is_outdated = checksum(*present) != checksum(wanted) || out.phase == JobOutcome::Phase::kFailed;
  if (!replaces || !is_outdated || out.phase == JobOutcome::Phase::kSucceeded) return out;
  remove_job(key, owner_uid_of(wanted));
  return {};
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
  if (!present || is_being_deleted(*present) || owner_uid_of(*present) != owner_uid) return;
  (void)client.remove(kube::kJobs, key, {.uid = object_uid(*present), .propagation = "Foreground"}, call);
}

JobNews Workshop::news_of(const std::string& namespace_name, const JobOutcome& outcome) {
  if (outcome.running_pod.empty()) return {};
  auto& [read_at, news] = logs_[{namespace_name, outcome.running_pod}];
  if (now - read_at < kLogPeriod) return news;
  read_at = now;
  const kube::Request request{.path = fmt::format("{}/{}/log", kube::kPods.path(namespace_name), outcome.running_pod),
                              .query = {{"container", "guccho"}, {"tailLines", "20"}, {"limitBytes", "65536"}}};
  (void)client.stream(request, [&news](std::string_view line) { return read_job_line(line, news), true; },
                      {Millis(2000), call.stop});
  return news;
}

}  // namespace guccho::ops::kubernetes
