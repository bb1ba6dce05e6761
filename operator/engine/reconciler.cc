// The round.
#include "operator/engine/reconciler.h"

#include <fmt/format.h>

#include <algorithm>

namespace guccho::ops {
namespace {

// After a step that was taken, or one that met another state than was observed: the next observation tells.
constexpr Millis kSoon{100};

Outcome failure(std::string error) {
  return {.failed = true, .again = std::nullopt, .error = std::move(error), .plan = {}};
}

std::string_view word_of(Answer::Kind kind) {
  switch (kind) {
    case Answer::Kind::kAccepted:
      return "accepted";
    case Answer::Kind::kConflict:
      return "conflict";
    case Answer::Kind::kRefused:
      return "refused";
    case Answer::Kind::kFenced:
      return "fenced";
    case Answer::Kind::kUnanswered:
      return "not answered";
  }
  return "?";
}

}  // namespace

Reconciler::State& Reconciler::state_of(const ObjectKey& key) {
  const std::lock_guard lock(mutex_);
  auto& state = states_[key];
  if (!state) state = std::make_unique<State>();
  return *state;
}

RedisCluster Reconciler::recall(State& state, RedisCluster found) const {
  const bool same = state.cluster && state.cluster->uid == found.uid;
  const bool untouched = found.version == state.version || found.status == state.stored;
  state.version = found.version;
  state.stored = found.status;
  if (same && untouched) {
    found.status = state.cluster->status;  // newer than what is written, or the same
  } else {
    state.written = found.status;
    state.written_at = parts_.clock.now() - options_.status_interval;
  }
  return found;
}

Outcome Reconciler::reconcile(const ObjectKey& key, std::stop_token stop) {
  const auto term = parts_.leadership.term();
  if (!term) return failure("not leading: " + term.error().text);
  parts_.nodes.set_term(*term);

  auto found = parts_.resources.get(key, {options_.call_timeout, stop});
  if (!found) return failure(found.error().text);
  if (!*found) {
    const std::lock_guard lock(mutex_);
    states_.erase(key);
    return {};
  }
  State& state = state_of(key);
  RedisCluster cluster = recall(state, std::move(**found));
  resolve_release(cluster, options_.release);

  const auto observed = observe(parts_.backend, parts_.nodes, cluster, options_, stop);
  if (!observed) {
    say(cluster, state, Event::Severity::kWarning, "ObserveFailed", observed.error().text);
    return failure(observed.error().text);
  }
  FencingTerm seen = *term;
  for (const auto& [place, status] : observed->nodes) seen.value = std::max(seen.value, status.fencing_term);
  if (seen > *term) return outgrow(seen, stop);

  Plan plan = ops::plan(*observed, cluster, parts_.clock.wall());
  cluster.status = plan.status;
  state.cluster = cluster;
  say_holds(plan, cluster, state);
  const Answer answer = carry_out(plan, *observed, cluster, state, *term, stop);
  if (answer.kind == Answer::Kind::kFenced) {
    Outcome outcome = outgrow(seen, stop);
    outcome.plan = std::move(plan);
    return outcome;
  }
  // Others read the roles: one who leads no more must not put old ones back.
  if (still_leading(*term).ok()) publish_roles(plan, cluster, state, stop);
  auto write_in = status_due(state);
  if (write_in && *write_in <= Millis(0)) {
    write_in = write_status(state, stop).ok() ? std::nullopt : std::optional(options_.status_interval);
  }

  if (!answer.ok() && answer.kind != Answer::Kind::kConflict) {
    Outcome outcome = failure(fmt::format("{}: {}", word_of(answer.kind), answer.reason));
    outcome.plan = std::move(plan);
    return outcome;
  }
  Millis again = answer.ok() ? plan.wait : kSoon;
  if (write_in) again = std::min(again, *write_in);
  return {.failed = false, .again = again, .error = answer.reason, .plan = std::move(plan)};
}

Answer Reconciler::carry_out(const Plan& plan, const Observed& observed, const RedisCluster& cluster, State& state,
                             FencingTerm term, std::stop_token stop) {
  if (cluster.deleting || cluster.spec.paused) return Answer::accepted();
  if (const Answer told = tell_term(observed, cluster, state, term, stop); !told.ok()) return told;
  // Before the first slot is assigned or moves: an operator that finds some of them owned must know the layout that they
  // are of, and one that finds them uneven, that they are on their way.
  const bool moves = cluster.status.moves.has_value();
  if (state.written->shards != cluster.status.shards || state.written->moves.has_value() != moves) {
    const Answer written = write_status(state, stop);
    if (!written.ok()) {
      return {written.kind, "the status, which slots are assigned and moved by, cannot be written: " + written.reason};
    }
  }
  const Answer maintained = parts_.backend.maintain(cluster, {options_.call_timeout, stop});
  const bool refused = maintained.kind == Answer::Kind::kRefused;
  if (!maintained.ok()) {
    say(cluster, state, Event::Severity::kWarning, "MaintainFailed", maintained.reason);
    if (!refused) return maintained;
  }
  const Answer acted = act(plan, observed, cluster, state, term, /*may_make_places=*/!refused, stop);
  return acted.ok() ? maintained : acted;
}

namespace {

bool makes_places(const Step& step) {
  return std::holds_alternative<EnsureShard>(step) || std::holds_alternative<Restart>(step);
}

}  // namespace

// No step depends on another, so that one that is refused keeps no other from being done. Silence ends the round: each
// further call may cost its whole timeout; and so does a newer operator.
Answer Reconciler::act(const Plan& plan, const Observed& observed, const RedisCluster& cluster, State& state,
                       FencingTerm term, bool may_make_places, std::stop_token stop) {
  Answer worst = Answer::accepted();
  for (const Step& step : plan.steps) {
    if (stop.stop_requested()) return Answer::unanswered("stopping");
    const Instant now = parts_.clock.now();
    if (!state.pacer.may_send(step, now) || (makes_places(step) && !may_make_places)) continue;
    // This process may have been suspended since it looked.
    if (const Answer leading = still_leading(term); !leading.ok()) return leading;
    const Answer answer = execute(step, observed, cluster, parts_.backend, parts_.nodes, {options_.call_timeout, stop});
    if (answer.ok()) {
      state.pacer.accepted(step, now);
      say(cluster, state, Event::Severity::kNormal, std::string(name_of(step)), describe(step));
      continue;
    }
    const std::string what = fmt::format("{}: {}: {}", describe(step), word_of(answer.kind), answer.reason);
    say(cluster, state, Event::Severity::kWarning, std::string(name_of(step)) + "Failed", what);
    if (worst.ok() || worst.kind == Answer::Kind::kConflict) worst = {answer.kind, what};
    if (answer.kind == Answer::Kind::kUnanswered || answer.kind == Answer::Kind::kFenced) return {answer.kind, what};
  }
  return worst;
}

void Reconciler::say(const RedisCluster& cluster, State& state, Event::Severity severity, std::string reason,
                     std::string message) {
  const Event event{severity, std::move(reason), std::move(message), parts_.clock.wall()};
  if (state.events.admit(event, parts_.clock.now())) parts_.backend.emit(cluster.key, event);
}

void Reconciler::say_holds(const Plan& plan, const RedisCluster& cluster, State& state) {
  const bool under_way = plan.status.phase == Phase::kInitializing || plan.status.phase == Phase::kReconciling;
  for (const Hold& hold : plan.holds) {
    // New nodes take a moment to start and to meet.
    const bool expected = under_way && (hold.name == "NodeSilent" || hold.name == "NotAcquainted");
    say(cluster, state, expected ? Event::Severity::kNormal : Event::Severity::kWarning, hold.name, hold.message);
  }
}

void Reconciler::publish_roles(const Plan& plan, const RedisCluster& cluster, State& state, std::stop_token stop) {
  if (plan.roles.empty() || plan.roles == state.roles) return;
  if (parts_.backend.set_roles(cluster.key, plan.roles, {options_.call_timeout, stop}).ok()) state.roles = plan.roles;
}

std::optional<Millis> Reconciler::status_due(const State& state) const {
  if (!state.cluster || state.written == state.cluster->status) return std::nullopt;
  const Instant due = state.written_at + options_.status_interval;
  return std::chrono::ceil<Millis>(due - parts_.clock.now());
}

// A conflict says that somebody else wrote since we read. What they know counts from then on, and not what is
// remembered here: this process may have been suspended while another one led.
Answer Reconciler::write_status(State& state, std::stop_token stop) {
  RedisCluster& cluster = *state.cluster;
  Answer answer = parts_.resources.write_status(cluster, {options_.call_timeout, stop});
  state.written_at = parts_.clock.now();
  if (answer.ok()) {
    state.written = state.stored = cluster.status;
    state.version = cluster.version;
  } else if (answer.kind == Answer::Kind::kConflict) {
    state.cluster.reset();
  }
  return answer;
}

void Reconciler::flush() {
  if (!parts_.leadership.term()) return;
  const std::lock_guard lock(mutex_);
  for (auto& [key, state] : states_) {
    if (status_due(*state)) write_status(*state, {});
  }
}

}  // namespace guccho::ops
