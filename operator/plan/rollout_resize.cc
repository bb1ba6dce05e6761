// A rollout that changes only CPU and memory resizes the running nodes. After the canary, shards go side by side, each
// with one node at a time. The primary is the last, since replicas do not evict and need room for all that it holds.
#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "operator/plan/canary.h"
#include "operator/plan/rollout.h"

namespace guccho::ops {
namespace {

// A machine defers a resize while it lacks room. After this time a restart lets the scheduler look for another one.
constexpr Millis kResizeTime = std::chrono::minutes(1);
// The kernel rounds a limit down to whole pages.
constexpr uint64_t kLargestPage = 64 << 10;

bool has_seen_limit(const Picture& picture, const Member& member) {
  // With this directive the node tells the smaller of two limits.
  if (picture.desired.spec.config.contains("memory-limit")) return true;
  return member.status->memory.limit + kLargestPage > picture.observed.world.memory_limit;
}

bool is_resized(const Picture& picture, const Member& member) {
  return member.instance->resizing.state == Resizing::State::kApplied && has_seen_limit(picture, member);
}

// The member answers. Empty: there is no obstacle.
std::string obstacle_of(const Picture& picture, const Member& member) {
  const Resizing& resizing = member.instance->resizing;
  if (resizing.state == Resizing::State::kImpossible) return resizing.obstacle;
  const bool overdue = resizing.began && picture.observed.world.at - *resizing.began >= kResizeTime;
  return overdue && !is_resized(picture, member) ? "its resize has not ended within a minute" : "";
}

bool can_resize(const Picture& picture, const Member& member) {
  return member.instance->resizing.state != Resizing::State::kImpossible && member.answers() &&
         std::holds_alternative<Running>(member.instance->life) && !picture.restart_asked(member) &&
         obstacle_of(picture, member).empty();
}

// Of the nodes of one shard that are behind. Null: the shard needs a restart first.
const Member* next_to_resize(const Picture& picture, const std::vector<const Member*>& behind) {
  const Member* next = nullptr;
  for (const Member* member : behind) {
    if (!can_resize(picture, *member)) continue;
    if (member->instance->resizing.began) return member;
    if (next == nullptr && (behind.size() == 1 || !picture.owns_slots(member->id))) next = member;
  }
  return next;
}

}  // namespace

bool resize_in_place(const Picture& picture, const Rollout& rollout, const CanaryTrial& trial, Draft& draft) {
  std::map<int, std::vector<const Member*>> shards;
  for (const Member* member : rollout.behind) shards[member->place.shard].push_back(member);
  std::vector<const Member*> next;
  for (const auto& [shard, behind] : shards) {
    if (const Member* member = next_to_resize(picture, behind)) next.push_back(member);
  }
  if (trial.is_open() && !next.empty()) {
    const Member* first = next.front();
    std::erase_if(next, [](const Member* member) { return !member->instance->resizing.began; });
    if (next.empty() && trial.canary() == nullptr) next.push_back(first);
  }
  if (!next.empty()) draft.rollout_waits = next.front()->str() + " is resized in place";
  for (const Member* member : next) {
    const int shard = member->place.shard;
    const Instance& instance = *member->instance;
    const auto given = picture.observed.world.revisions.find(shard);
    // The shard's next pod must not start smaller than this one, and the world judges the revision on this occasion.
    if (given == picture.observed.world.revisions.end() || given->second != rollout.revision) {
      draft.add(EnsureShard{shard, present_size(picture, shard), rollout.revision});
    } else if (const bool done = is_resized(picture, *member);
               done || instance.resizing.state == Resizing::State::kPossible) {
      draft.add(Resize{member->place, instance.incarnation, rollout.revision, done});
    }
  }
  return !next.empty();
}

bool changes_resources(const Rollout& rollout) {
  return std::ranges::any_of(rollout.behind,
                             [](const Member* member) { return member->instance->resizing != Resizing(); });
}

std::string obstacle_to_resize(const Picture& picture, const Rollout& rollout) {
  for (const Member* member : rollout.behind) {
    const std::string obstacle = member->answers() ? obstacle_of(picture, *member) : "";
    if (!obstacle.empty()) return fmt::format("{} needs a restart, since {}", member->str(), obstacle);
  }
  return "";
}

}  // namespace guccho::ops
