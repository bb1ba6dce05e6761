// The canary is a replica in sync, or else a primary.
#include "operator/engine/directive_trial.h"

#include <utility>

#include "operator/settings/advance.h"

namespace guccho::ops {
namespace {

constexpr Millis kProbation{1000};
constexpr Millis kLongestTrial{30'000};
// The canary may have failed for another reason.
constexpr Millis kTimeToNextTrial = std::chrono::minutes(2);

// Returns null unless the node serves.
const NodeStatus* serving_node(const Observed& observed, const Instance& instance) {
  const auto found = observed.nodes.find(instance.id);
  if (found == observed.nodes.end() || !instance.ready || instance.is_going()) return nullptr;
  const NodeStatus& node = found->second;
  const bool has_data = node.role == Role::kReplica ? node.in_sync : !node.slots.empty() && !node.awaiting_data;
  return has_data && !node.loading ? &node : nullptr;
}

}  // namespace

void DirectiveTrial::begin_round() {
  if (!std::exchange(is_asked_, false)) *this = {};
}

config::LiveSettings DirectiveTrial::settings_of_canary(config::LiveSettings stored) const {
  stored.directives = with_tried(std::move(stored.directives), tried_);
  return stored;
}

bool DirectiveTrial::has_served(const config::LiveDirectives& tried, const config::LiveSettings& stored,
                                const Observed& observed, UnixMillis now) {
  if (tried != tried_ || (state_ == State::kFailed && now - since_ >= kTimeToNextTrial)) *this = {};
  is_asked_ = true;
  tried_ = tried;
  if (state_ == State::kRunning && place_) watch_canary(config::digest_of(settings_of_canary(stored)), observed, now);
  if (state_ == State::kRunning && !place_) choose_canary(observed, now);
  return state_ == State::kPassed;
}

void DirectiveTrial::choose_canary(const Observed& observed, UnixMillis now) {
  for (const Instance& instance : observed.world.instances) {
    const NodeStatus* node = serving_node(observed, instance);
    if (node == nullptr || (place_ && node->role != Role::kReplica)) continue;
    place_ = instance.id;
    run_ = instance.incarnation;
  }
  if (!place_) state_ = State::kPassed;
  since_ = now;
  serving_since_.reset();
}

void DirectiveTrial::watch_canary(const std::string& digest, const Observed& observed, UnixMillis now) {
  const Instance* instance = place_ ? observed.world.find(*place_) : nullptr;
  const bool is_same_run = instance != nullptr && instance->incarnation == run_;
  // A rollout or a person has ended the canary, which says nothing about the directives.
  if (instance == nullptr || instance->is_going() || (!is_same_run && instance->last_end.empty()))
    return place_.reset();
  const NodeStatus* node = is_same_run ? serving_node(observed, *instance) : nullptr;
  const bool serves = node != nullptr && node->live_settings == digest;
  serving_since_ = serves ? std::optional(serving_since_.value_or(now)) : std::nullopt;
  if (serving_since_ && now - *serving_since_ >= kProbation) {
    state_ = State::kPassed;
  } else if (!is_same_run || now - since_ >= kLongestTrial) {
    state_ = State::kFailed;
    since_ = now;
  }
}

}  // namespace guccho::ops
