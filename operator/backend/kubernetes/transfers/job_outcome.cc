// The program leaves its result or its error as the container's termination message.
#include <fmt/format.h>

#include <algorithm>

#include "node/base/encoding.h"
#include "operator/backend/kubernetes/json_path.h"
#include "operator/backend/kubernetes/transfers/jobs.h"
#include "operator/model/print.h"

namespace guccho::ops::kubernetes {
namespace {

constexpr size_t kLongestProblem = 1000;
// Until then, a pod that has not started is no problem. That holds whatever the kubelet says, since it tries again.
constexpr Millis kStartPatience{60'000};

json object_in(std::string_view text) {
  json parsed = json::parse(text, nullptr, /*allow_exceptions=*/false);
  return parsed.is_object() ? parsed : json::object();
}

double number_at(const json& object, const char* field) {
  const json& value = member_at(object, {field});
  return value.is_number() ? value.get<double>() : 0;
}

bool is_older_than(const json& object, std::initializer_list<const char*> path, Millis age, UnixMillis now) {
  return now - parse_time(string_at(object, path)).value_or(now) > age;
}

const json* true_condition(const json& job, std::string_view type) {
  for (const json& condition : member_at(job, {"status", "conditions"})) {
    if (string_at(condition, {"type"}) == type && string_at(condition, {"status"}) == "True") return &condition;
  }
  return nullptr;
}

std::string error_of_run(const json& ended) {
  if (ended.is_null() || member_at(ended, {"exitCode"}) == 0) return "";
  const std::string& message = string_at(ended, {"message"});
  const std::string error = string_at(object_in(message), {"error"});
  return error.empty() ? fmt::format("{} {}", string_at(ended, {"reason"}), message) : error;
}

// A run has got past the last one's error once it has outlasted that run, which may have retried for a minute.
Millis time_to_pass(const json& ended) {
  const UnixMillis began = parse_time(string_at(ended, {"startedAt"})).value_or(UnixMillis());
  const Millis lasted = parse_time(string_at(ended, {"finishedAt"})).value_or(began) - began;
  return std::clamp(lasted, Millis(0), Millis(80'000)) + Millis(10'000);
}

bool is_kept_by_sidecar(const json& pod) {
  const json& statuses = member_at(pod, {"status", "containerStatuses"});
  const auto runs = [](const json& status) { return member_at(status, {"state"}).contains("running"); };
  return string_at(pod, {"spec", "restartPolicy"}) == "Never" && !is_being_deleted(pod) &&
         std::any_of(statuses.begin(), statuses.end(), runs);
}

void read_container(const json& pod, const json& status, bool is_overdue, UnixMillis now, JobOutcome& out) {
  if (string_at(status, {"name"}) != kJobContainer) return;
  const json& ended = member_at(status, {"state", "terminated"});
  const json told = object_in(string_at(ended, {"message"}));
  if (const json& result = member_at(told, {"result"}); result.is_object()) out.result = result;
  if (member_at(ended, {"exitCode"}) == 0) out.phase = JobOutcome::Phase::kSucceeded;
  if (!error_of_run(ended).empty() && is_kept_by_sidecar(pod)) out.stuck_pod = object_name(pod);
  std::string problem = error_of_run(ended.is_null() ? member_at(status, {"lastState", "terminated"}) : ended);
  if (!member_at(status, {"state", "running"}).is_null()) {
    out.running_pod = object_name(pod);
    const Millis needed = time_to_pass(member_at(status, {"lastState", "terminated"}));
    if (is_older_than(status, {"state", "running", "startedAt"}, needed, now)) problem = out.problem = "";
  }
  if (problem.empty() && is_overdue) problem = string_at(status, {"state", "waiting", "message"});
  if (!problem.empty()) out.problem = problem;
}

}  // namespace

JobOutcome outcome_of_job(const json& job, const std::vector<const json*>& pods, UnixMillis now) {
  JobOutcome out;
  std::vector<const json*> own = pods;
  std::erase_if(own, [&](const json* pod) {
    const json& owners = member_at(*pod, {"metadata", "ownerReferences"});
    return owners.empty() || string_at(owners.front(), {"uid"}) != object_uid(job);
  });
  std::ranges::stable_sort(own, {}, [](const json* pod) { return string_at(*pod, {"metadata", "creationTimestamp"}); });
  out.has_pods = !own.empty();
  const bool is_overdue = is_older_than(job, {"metadata", "creationTimestamp"}, kStartPatience, now);
  for (const json* pod : own) {
    for (const json& status : member_at(*pod, {"status", "containerStatuses"}))
      read_container(*pod, status, is_overdue, now, out);
    if (!string_at(*pod, {"status", "message"}).empty()) out.problem = string_at(*pod, {"status", "message"});
  }
  const json* failed = true_condition(job, "Failed");
  // The copy of the pod may be behind that of the Job. So the Job's word counts only when that pod is gone.
  const auto may_tell = [](const json* pod) { return string_at(*pod, {"status", "phase"}) != "Failed"; };
  const bool is_untold = true_condition(job, "Complete") != nullptr && std::ranges::none_of(own, may_tell);
  if (is_untold || out.phase == JobOutcome::Phase::kSucceeded) return {JobOutcome::Phase::kSucceeded, out.result};
  if (failed != nullptr) {
    out.phase = JobOutcome::Phase::kFailed;
    if (out.problem.empty()) out.problem = string_at(*failed, {"message"});
  } else if (out.problem.empty() && out.running_pod.empty() && is_overdue) {
    out.problem = fmt::format("its pod does not run: see `kubectl describe job {}` and its pod", object_name(job));
  }
  out.problem = printable(out.problem.substr(0, kLongestProblem));
  return out;
}

void read_job_line(std::string_view line, JobNews& news) {
  const json told = object_in(line);
  if (told.contains("note")) news.note = printable(string_at(told, {"note"}).substr(0, kLongestProblem));
  if (!told.contains("phase")) return;
  news.problem = printable(string_at(told, {"problem"}).substr(0, kLongestProblem));
  news.lag_seconds = told.contains("lagSeconds") ? std::optional(number_at(told, "lagSeconds")) : std::nullopt;
  news.progress = fmt::format("{:.20}: {:.0f} %", printable(string_at(told, {"phase"})), number_at(told, "percent"));
  if (told.contains("secondsLeft"))
    news.progress += fmt::format(", about {:.0f} s left", number_at(told, "secondsLeft"));
}

}  // namespace guccho::ops::kubernetes
