// A node's own answer is the best evidence of its release. For a silent node, its pod or the stored status stands in.
// The tag of an image is no evidence, since users number their own images.
#include "operator/plan/old_release.h"

#include <fmt/format.h>

#include <algorithm>

#include "operator/model/releases.h"
#include "operator/plan/behaviours.h"
#include "operator/plan/wording.h"

namespace guccho::ops {
namespace {

constexpr Millis kWaitUntouched{5000};

Hold old_nodes(const World& world, const std::string& seen) {
  return {
      "OldNodes",
      fmt::format("{0}. This operator needs {1} or later, and leaves the cluster untouched. Upgrade through {1}: run "
                  "the operator of {1}, set spec.version to {1}, and wait for the rollout{2}",
                  seen, kOldestRelease, world.has_pods ? "" : ". Or stop all nodes with `guccho down`")};
}

// A wrong spec.image has started this node, and the spec was corrected since. The rollout must replace the node.
bool is_failed_canary(const World& world, const RedisCluster& cluster, InstanceId place, const NodeStatus& node) {
  return world.has_pods && !world.old_pods.contains(place) && node.slots.empty() &&
         world.find(place)->revision != revision_of(cluster);
}

std::optional<Hold> by_answers(const Observed& observed, const RedisCluster& cluster) {
  for (const auto& [place, node] : observed.nodes) {
    const bool is_old = is_too_old(node.version);
    // A later program lacks live settings only if an operator has configured it for an old release.
    if ((!is_old && !node.live_settings.empty()) || is_failed_canary(observed.world, cluster, place, node)) continue;
    return old_nodes(observed.world, fmt::format("{} runs {}{}", Wording(observed, cluster).place(place), node.version,
                                                 is_old ? "" : " with the configuration of an earlier release"));
  }
  return std::nullopt;
}

// No node has answered with an old release.
std::optional<Hold> by_pods(const Observed& observed, const RedisCluster& cluster) {
  const World& world = observed.world;
  // An image with a tag of the user's own may be newer than its pods suggest.
  const auto answers = [&](InstanceId place) { return observed.nodes.contains(place); };
  if (std::ranges::any_of(world.old_pods, answers)) return std::nullopt;
  if (!world.old_pods.empty()) {
    return old_nodes(world, fmt::format("{} does not answer, and its pod was made for a release before {}",
                                        Wording(observed, cluster).place(*world.old_pods.begin()), kOldestRelease));
  }
  const bool all_answer = !observed.nodes.empty() && observed.nodes.size() == world.instances.size();
  if (!world.has_old_template || (all_answer && world.hibernated_shards.empty())) return std::nullopt;
  return old_nodes(world, fmt::format("a StatefulSet makes pods for a release before {}", kOldestRelease));
}

// The next pods would get an old image. With spec.image, status.version says nothing about them.
std::optional<Hold> by_resource(const RedisCluster& cluster) {
  const RedisClusterSpec& spec = cluster.spec;
  const bool by_status = spec.version.empty() && spec.image.empty();
  const std::string& version = by_status ? cluster.status.version : spec.version;
  if (!is_too_old(version)) return std::nullopt;
  return Hold{
      "OldVersion",
      fmt::format("{0}.version is {1}. This operator needs {2} or later, and leaves the cluster untouched. Set "
                  "spec.version to {2} or later. If nodes have run {1}, upgrade through {2} with the operator of {2}",
                  by_status ? "status" : "spec", version, kOldestRelease)};
}

// A local node always starts the installed program. So only a process that ran before can be old, whatever the resource
// says.
std::optional<Hold> by_processes(const Observed& observed, const RedisCluster& cluster) {
  const RedisClusterStatus& status = cluster.status;
  const bool may_be_old = is_left_untouched(status) || (observed.nodes.empty() && is_too_old(status.version));
  for (const Instance& instance : observed.world.instances) {
    if (!may_be_old || observed.nodes.contains(instance.id) || std::holds_alternative<Gone>(instance.life)) continue;
    const auto ran_before = [&](const NodeSummary& node) { return node.run == instance.incarnation; };
    if (instance.incarnation.value.empty() || std::ranges::none_of(status.nodes, ran_before)) continue;
    return old_nodes(observed.world, fmt::format("{} does not answer, and may run a release before {}",
                                                 instance.id.str(), kOldestRelease));
  }
  return std::nullopt;
}

std::optional<Hold> old_release(const Observed& observed, const RedisCluster& cluster) {
  if (auto hold = by_answers(observed, cluster)) return hold;
  if (!observed.world.has_pods) return by_processes(observed, cluster);
  if (auto hold = by_pods(observed, cluster)) return hold;
  return by_resource(cluster);
}

}  // namespace

std::optional<Plan> plan_for_old_release(const Observed& observed, const RedisCluster& cluster, UnixMillis now) {
  const std::optional<Hold> hold = old_release(observed, cluster);
  if (!hold) return std::nullopt;
  Plan out{.holds = {{kReleaseTooOld, hold->message}}, .status = cluster.status, .wait = kWaitUntouched};
  const auto put = [&](const char* type, ConditionStatus value, const std::string& reason) {
    const Condition condition = dated_condition(cluster.status, {type, value, reason, hold->message}, now);
    std::erase_if(out.status.conditions, [&](const Condition& each) { return each.type == type; });
    out.status.conditions.push_back(condition);
  };
  put("ReleaseTooOld", ConditionStatus::kTrue, hold->name);
  put("Reconciling", ConditionStatus::kFalse, kReleaseTooOld);
  put("Stalled", ConditionStatus::kTrue, kReleaseTooOld);
  if (out.status.phase == Phase::kReady) out.status.phase = Phase::kReconciling;
  // resolve_release() would take a new resource with a generation and no version for a very old one.
  if (out.status.observed_generation > 0) out.status.observed_generation = cluster.generation;
  return out;
}

}  // namespace guccho::ops
