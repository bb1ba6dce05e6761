// Brings one cluster's live settings to its nodes: it looks before the plan, and acts after the orders to nodes.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <utility>

#include "operator/backend/backend.h"
#include "operator/backend/node_admin.h"
#include "operator/engine/directive_trial.h"
#include "operator/plan/plan.h"
#include "operator/settings/advance.h"

namespace guccho::ops {

class SettingsKeeper {
 public:
  struct Round {
    Backend& backend;
    NodeAdmin& nodes;
    const RedisCluster& cluster;
    FencingTerm term;
    UnixMillis now;
    CallContext call;
  };

  // Decides the next record, and adds the progress and the troubles to `observed`. Changes nothing anywhere.
  void look(const Round& round, Observed& observed);
  // Stores that record, and then gives it to each node that lacks it. The first refusal ends that.
  Answer act(const Round& round, const Observed& observed, const CallContext& write_call);

  // The longest time until the next look.
  std::optional<Millis> poll() const { return poll_; }
  // The record that act() has stored, in words for an event; empty: none. Asking forgets it.
  std::string take_news() { return std::exchange(news_, {}); }

 private:
  struct KnownJudgement {
    Judgement judgement;
    UnixMillis at;
  };

  Judgement judge(const Round& round, const Observed& observed, const config::LiveSettings& settings);
  void begin_record(const Round& round, const Situation& situation, Observed& observed);
  void continue_record(const Round& round, const Situation& situation, Observed& observed);
  void report_trial(const Round& round, Observed& observed);
  Answer push(const Round& round, const Observed& observed);

  std::optional<SettingsRecord> stored_;
  std::optional<SettingsRecord> next_;                // differs from the stored one
  std::map<std::string, KnownJudgement> judgements_;  // by digest, for a minute
  int questions_left_ = 0;                            // in this round
  std::optional<Trouble> refusal_;                    // of the last act()
  DirectiveTrial trial_;
  std::optional<Millis> poll_;
  std::string news_;
};

// For a look without an operator: the progress and the troubles that the resource's status has.
void recall_settings(const RedisCluster& cluster, Observed& observed);

}  // namespace guccho::ops
