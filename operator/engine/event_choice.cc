// Warnings are never details. A hold that usually ends by itself becomes a warning only if it lasts.
#include "operator/engine/event_choice.h"

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

#include "operator/model/conditions.h"

namespace guccho::ops {
namespace {

// The proof that a pod has ended after a forced deletion takes the longest.
constexpr Millis kPassingHoldTime = std::chrono::minutes(2);
constexpr std::array<std::string_view, 11> kPassingHolds = {
    "NodeSilent",    "NotAcquainted",       "NoPrimary",       "MayStillRun", "NotFailedYet", "StillFollowed",
    "UnknownMember", "LonePrimaryWithKeys", "NoSyncedReplica", "HoldsKeys",   "ViewsDiffer"};

// These steps act on a proof of death or delete data, so each one gets an event.
bool is_grave(const Step& step) {
  if (const auto* failover = std::get_if<Failover>(&step)) return failover->proof.has_value();
  if (const auto* forget = std::get_if<Forget>(&step)) return forget->proof.has_value();
  return std::holds_alternative<ReleaseStorage>(step) || std::holds_alternative<ReplaceVolume>(step);
}

bool is_routine(const Step& step) {
  return std::holds_alternative<EnsureShard>(step) || std::holds_alternative<Meet>(step) ||
         std::holds_alternative<Replicate>(step) || std::holds_alternative<Forget>(step);
}

bool is_note(const Hold& hold, const RedisClusterStatus& status) {
  return std::ranges::any_of(status.conditions, [&](const Condition& condition) {
    return condition.reason == hold.name && condition_kind(condition.type).is_note;
  });
}

}  // namespace

void EventChoice::begin_round(int64_t generation) {
  if (std::exchange(generation_, generation) != generation || !is_changing_) reasons_.clear();
}

Event EventChoice::of_step(const Step& step, std::string words) {
  Event event{.reason = std::string(name_of(step)), .message = std::move(words)};
  event.is_detail = !is_grave(step) && (is_routine(step) || !is_first(event.reason));
  is_changing_ = true;
  return event;
}

Event EventChoice::of_news(const News& news) {
  if (news.warning) return {.severity = Event::Severity::kWarning, .reason = news.reason, .message = news.message};
  return {.reason = news.reason, .message = news.message, .is_detail = news.is_of_step && !is_first(news.reason)};
}

std::vector<Event> EventChoice::end_round(const Plan& plan, Instant now) {
  const Phase phase = plan.status.phase;
  const auto before = std::exchange(held_since_, {});
  std::vector<Event> events;
  for (const Hold& hold : plan.holds) {
    const auto known = before.find({hold.name, hold.message});
    const Instant since = known != before.end() ? known->second : now;
    held_since_[{hold.name, hold.message}] = since;
    const bool may_pass = std::ranges::count(kPassingHolds, hold.name) != 0;
    const bool is_young = may_pass && now - since < kPassingHoldTime;
    // An idle cluster must cost few API calls, so its lasting warnings are not repeated.
    const bool was_told = known != before.end() && (!may_pass || now - since > 2 * kPassingHoldTime);
    if (phase == Phase::kReady && was_told) continue;
    const bool is_warning = !is_young && !is_note(hold, plan.status);
    events.push_back({.severity = is_warning ? Event::Severity::kWarning : Event::Severity::kNormal,
                      .reason = hold.name,
                      .message = hold.message,
                      .is_detail = is_young});
  }
  if (phase == Phase::kReady && plan.steps.empty() && std::exchange(is_changing_, false)) {
    events.push_back({.reason = "Settled",
                      .message = "the cluster is as generation " + std::to_string(generation_) + " of its spec says"});
  }
  return events;
}

}  // namespace guccho::ops
