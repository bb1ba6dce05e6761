// Failovers and restarts since the last round, in words for events and the log.
#include <fmt/format.h>

#include <algorithm>

#include "operator/plan/behaviours.h"

namespace guccho::ops {
namespace {

// The node of this shard that owned slots in the last round, and owns none now.
const NodeSummary* former_owner(const Picture& picture, int shard) {
  const auto found = std::ranges::find_if(picture.memory.nodes, [&](const NodeSummary& node) {
    return node.instance.shard == shard && !node.slots.empty() && !picture.owns_slots(node.id);
  });
  return found == picture.memory.nodes.end() ? nullptr : &*found;
}

// The epoch makes the text of each failover a new one, and repeated texts are dropped.
News failover_of(const Picture& picture, const Member& primary, const NodeSummary& former) {
  const Member* place = picture.at(former.instance);
  const Instance* instance = place != nullptr ? place->instance : nullptr;
  const bool same_run = instance != nullptr && instance->incarnation == former.run;
  const bool handed_over = same_run && place->answers();
  std::string fate = "has a new process";
  if (handed_over) {
    fate = "is its replica now";
  } else if (const Gone* gone = same_run ? std::get_if<Gone>(&instance->life) : nullptr) {
    fate = fmt::format("has ended ({})", gone->detail);
  } else if (same_run || instance == nullptr) {
    fate = "does not answer";
  }
  // A person or Kubernetes has deleted the pod, and no node has failed.
  const bool was_deleted = picture.observed.world.has_pods && instance != nullptr &&
                           (instance->absent || instance->is_going() || (!same_run && instance->last_end.empty()));
  return {.warning = !handed_over && !was_deleted,
          .reason = "PrimaryChanged",
          .message = fmt::format("failover in shard {} (epoch {}): {} is the primary, and {} {}", primary.place.shard,
                                 primary.status->config_epoch.value, primary.str(),
                                 picture.words.place(former.instance), fate),
          .is_of_step = handed_over || !former.ending.empty()};
}

}  // namespace

std::vector<News> news_of(const Picture& picture, const RedisClusterStatus& status) {
  std::vector<News> news;
  for (const NodeSummary& node : status.nodes) {
    const Member* member = picture.by_id(node.id);
    if (member == nullptr) continue;
    const NodeSummary* before = picture.remembered(node.id);
    if (node.last_end && (before == nullptr || before->last_end != node.last_end)) {
      const std::string& why = node.last_end->reason;
      const bool was_ordered = why == "Rollout" || why == "Moved";
      news.push_back(
          {.warning = !was_ordered && why != "PodReplaced",
           .reason = "NodeRestarted",
           .message = fmt::format("{} runs again after restart {}: {}", member->str(), node.last_end->restarts, why),
           .is_of_step = was_ordered});
    }
    if (member->answers()) add_news_of_set_aside(*member, news);
    if (node.slots.empty() || before == nullptr || before->role != Role::kReplica) continue;
    if (const NodeSummary* former = former_owner(picture, node.instance.shard)) {
      news.push_back(failover_of(picture, *member, *former));
    }
  }
  return news;
}

std::map<InstanceId, LastEnd> last_ends_of(const Picture& picture, const RedisClusterStatus& status, UnixMillis now) {
  std::map<InstanceId, LastEnd> ends;
  for (const NodeSummary& node : status.nodes) {
    const Member* place = picture.at(node.instance);
    if (place == nullptr || place->id != node.id) continue;
    if (!node.ending.empty() && !place->answers()) {
      ends[node.instance] = {node.ending, now, node.last_end ? node.last_end->restarts : 0};
    } else if (node.last_end) {
      ends[node.instance] = *node.last_end;
    }
  }
  return ends;
}

}  // namespace guccho::ops
