// New live directives run on one node, the canary, before the record has them. So all other nodes keep what worked,
// also those that restart. An operator that takes over gives the canary the stored settings back, and begins again.
#pragma once

#include <optional>
#include <string>

#include "node/config/live_settings.h"
#include "operator/plan/plan.h"

namespace guccho::ops {

class DirectiveTrial {
 public:
  // Ends the trial, unless the last round has asked has_served().
  void begin_round();
  // Begins the trial of these directives, or goes on with it. True also if no node serves, since nothing works then.
  bool has_served(const config::LiveDirectives& tried, const config::LiveSettings& stored, const Observed& observed,
                  UnixMillis now);

  // The node that tries the directives in this round.
  std::optional<InstanceId> canary() const { return is_asked_ && state_ == State::kRunning ? place_ : std::nullopt; }
  // The node that did not serve with them. It has the stored settings again, and a later trial follows.
  std::optional<InstanceId> failed_node() const {
    return is_asked_ && state_ == State::kFailed ? place_ : std::nullopt;
  }
  config::LiveSettings settings_of_canary(config::LiveSettings stored) const;

 private:
  enum class State : uint8_t { kRunning, kPassed, kFailed };

  void choose_canary(const Observed& observed, UnixMillis now);
  void watch_canary(const std::string& digest, const Observed& observed, UnixMillis now);

  bool is_asked_ = false;
  config::LiveDirectives tried_;
  State state_ = State::kRunning;
  std::optional<InstanceId> place_;
  Incarnation run_;
  UnixMillis since_;  // of the state
  std::optional<UnixMillis> serving_since_;
};

}  // namespace guccho::ops
