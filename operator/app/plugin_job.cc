// Only the state of the program's container counts, since a sidecar may keep the Job from ending.
#include "operator/app/plugin_job.h"

#include <fmt/format.h>

#include <csignal>
#include <optional>
#include <thread>

#include "node/base/encoding.h"
#include "operator/app/run.h"
#include "operator/backend/kubernetes/json_path.h"
#include "operator/backend/kubernetes/transfers/jobs.h"

namespace guccho::ops::app {
namespace {

using kubernetes::member_at;
using kubernetes::object_name;
using kubernetes::string_at;
using nlohmann::json;

constexpr Millis kPodStartTime = std::chrono::minutes(3);
// The kubelet reports a missing Secret and a cache that is not filled yet by the same reason. It tries again every 10
// to 15 s, so only a reason that has outlasted several attempts is final.
constexpr Millis kConfigErrorTime = std::chrono::seconds(45);
constexpr Millis kPodPollPeriod{500};

volatile std::sig_atomic_t job_is_interrupted = 0;

// Null until the kubelet reports it.
json state_of_program(const json& pod) {
  for (const json& status : member_at(pod, {"status", "containerStatuses"})) {
    if (string_at(status, {"name"}) == kubernetes::kJobContainer) return member_at(status, {"state"});
  }
  return nullptr;
}

// The API server accepts a Job whose pod it will refuse, so a dry run asks first.
Result<json> create_admitted_job(const Kubectl& kubectl, const json& wanted) {
  const auto is_admitted = [&](const json& job) {
    json pod = job.at("spec").at("template");
    pod.update({{"apiVersion", "v1"}, {"kind", "Pod"}});
    pod["metadata"]["generateName"] = string_at(job, {"metadata", "generateName"});
    return kubectl.create(pod, {"--dry-run=server"}).has_value();
  };
  if (is_admitted(wanted)) return kubectl.create(wanted);
  if (const auto bare = kubernetes::without_default_resources(wanted); bare && job_is_interrupted == 0) {
    fmt::print(stderr, "trying the namespace's default resources\n");
    if (is_admitted(*bare)) return kubectl.create(*bare);
  }
  return fail("the Job's pod is refused. spec.jobs of the RedisCluster changes the pod");
}

// The events tell of a missing Secret, a volume in use, or a lack of room.
std::unexpected<Error> explain_no_start(const Kubectl& kubectl, const std::string& name) {
  (void)kubectl.show({"get", "events", "--field-selector=involvedObject.name=" + name});
  return fail(name + " has not started");
}

// Returns the name of the pod.
Result<std::string> wait_for_program(const Kubectl& kubectl, const std::string& job) {
  using Clock = std::chrono::steady_clock;
  const auto end = Clock::now() + kPodStartTime;
  std::optional<Clock::time_point> config_error_since;
  std::string shown;
  for (; job_is_interrupted == 0; std::this_thread::sleep_for(kPodPollPeriod)) {
    const Result<json> pods = kubectl.object_of({"get", "pods", "--selector=job-name=" + job});
    if (!pods) return std::unexpected(pods.error());
    const bool is_late = Clock::now() > end;
    for (const json& pod : member_at(*pods, {"items"})) {
      const json state = state_of_program(pod);
      if (state.contains("running") || state.contains("terminated")) return object_name(pod);
      const std::string message = printable(string_at(state, {"waiting", "message"}));
      if (!message.empty() && message != shown) {
        fmt::print(stderr, "{} has not started yet: {}\n", object_name(pod), message);
        shown = message;
      }
      if (string_at(state, {"waiting", "reason"}) != "CreateContainerConfigError") {
        config_error_since.reset();
      } else if (!config_error_since) {
        config_error_since = Clock::now();
      } else if (Clock::now() - *config_error_since > kConfigErrorTime) {
        return fail(fmt::format("{} cannot start: {}", object_name(pod), message));
      }
      if (is_late || string_at(pod, {"status", "phase"}) == "Failed")
        return explain_no_start(kubectl, object_name(pod));
    }
    if (is_late) return explain_no_start(kubectl, job);
  }
  return fail("interrupted");
}

// Returns the state `terminated` of its container.
Result<json> wait_for_exit(const Kubectl& kubectl, const std::string& name) {
  for (; job_is_interrupted == 0; std::this_thread::sleep_for(kPodPollPeriod)) {
    const Result<json> pod = kubectl.object_of({"get", "pod", name});
    if (!pod) return std::unexpected(pod.error());
    if (const json state = state_of_program(*pod); state.contains("terminated")) return state.at("terminated");
    if (kubernetes::is_being_deleted(*pod) || string_at(*pod, {"status", "phase"}) == "Failed")
      return fail(fmt::format("the pod {} was stopped before its program ended", name));
  }
  return fail("interrupted");
}

Result<int> follow_program(const Kubectl& kubectl, const std::string& job) {
  const Result<std::string> pod = wait_for_program(kubectl, job);
  if (!pod) return std::unexpected(pod.error());
  if (!kubectl.output_of({"patch", "job", job, "--type=merge", R"(--patch={"spec":{"activeDeadlineSeconds":null}})"}))
    fmt::print(stderr, "the Job keeps its deadline of five minutes\n");
  const bool is_shown =
      job_is_interrupted == 0 && kubectl.show({"logs", *pod, "--follow", "--container", kubernetes::kJobContainer});
  const Result<json> ended = wait_for_exit(kubectl, *pod);
  if (!ended) return std::unexpected(ended.error());
  const int status = ended->value("exitCode", kFailed);
  if (!is_shown) complain("the pod's log cannot be read. Its result: " + string_at(*ended, {"message"}));
  if (status > kBadUsage)
    complain(fmt::format("the program ended with status {}: {}", status, string_at(*ended, {"reason"})));
  return status;
}

}  // namespace

int attend_job(const Kubectl& kubectl, const json& wanted) {
  (void)std::signal(SIGINT, [](int) { job_is_interrupted = 1; });
  const Result<json> job = create_admitted_job(kubectl, wanted);
  if (!job) return complain(job.error().text);
  const std::string& name = object_name(*job);
  fmt::print(stderr, "waiting for Job {}\n", name);
  const Result<int> status = follow_program(kubectl, name);
  const bool is_deleted = kubectl.output_of({"delete", "job", name, "--wait=false", "--ignore-not-found"}).has_value();
  if (status) return *status;
  return complain(fmt::format("{}; the Job {} {}", job_is_interrupted != 0 ? "interrupted" : status.error().text, name,
                              is_deleted ? "is deleted" : "may still run"));
}

}  // namespace guccho::ops::app
