// The round.
#include "operator/engine/reconciler.h"

#include <fmt/format.h>

#include <algorithm>
#include <exception>
#include <utility>

#include "operator/engine/log_lines.h"
#include "operator/plan/old_release.h"
#include "operator/plan/transfers.h"
#include "operator/plan/wording.h"

namespace guccho::ops {
namespace {

// After a step that was taken, or one that met another state than was observed: the next observation tells.
constexpr Millis kSoon{100};
// No step begins on an older observation: a primary may have died while an earlier call waited.
constexpr Millis kOldestObservation{5000};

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

bool only_counts_differ(RedisClusterStatus one, RedisClusterStatus other) {
  for (RedisClusterStatus* status : {&one, &other}) {
    status->checked.reset();
    if (status->transfers.archive) status->transfers.archive->last_checkpoint.reset();
    for (NodeSummary& node : status->nodes) {
      node.keys = 0;
      node.last_write.clear();
    }
  }
  return one == other;
}

// Whether the change ends somebody's wait, as that of `kubectl wait` or of Helm.
bool is_urgent(const RedisClusterStatus& written, const RedisClusterStatus& status) {
  if (written.observed_generation != status.observed_generation) return true;
  if (written.transfers.follow != status.transfers.follow) return true;  // a Job begins by it
  if (written.transfers.last_loss != status.transfers.last_loss) return true;  // the next backup must know it
  if (written.transfers.proven_jobs != status.transfers.proven_jobs) return true;
  if (written.conditions.size() != status.conditions.size()) return true;
  return std::ranges::any_of(status.conditions, [&](const Condition& condition) {
    const Condition* before = written.condition(condition.type);
    return !before || before->status != condition.status;
  });
}

bool is_failure(const Answer& answer) {
  return !answer.ok() && answer.kind != Answer::Kind::kConflict;
}

// The first, unless the second is worse.
Answer worse_of(const Answer& first, const Answer& second) {
  const auto rank = [](const Answer& answer) {
    return answer.kind == Answer::Kind::kFenced ? 3 : is_failure(answer) ? 2 : answer.ok() ? 0 : 1;
  };
  return rank(second) > rank(first) ? second : first;
}

bool is_node_order(const Step& step) {
  return std::holds_alternative<Meet>(step) || std::holds_alternative<AssignSlots>(step) ||
         std::holds_alternative<Replicate>(step) || std::holds_alternative<Failover>(step) ||
         std::holds_alternative<MoveSlots>(step) || std::holds_alternative<Forget>(step) ||
         std::holds_alternative<SetMaxmemory>(step) || std::holds_alternative<CancelMove>(step);
}

bool is_world_step(const Step& step) {
  return !is_node_order(step);
}

bool makes_places(const Step& step) {
  return std::holds_alternative<EnsureShard>(step) || std::holds_alternative<Restart>(step) ||
         std::holds_alternative<StartSuccessor>(step) || std::holds_alternative<ReplaceVolume>(step);
}

bool needs_no_new_place(const Step& step) {
  return is_world_step(step) && !makes_places(step);
}

bool introduces_unlisted_node(const Plan& plan, const RedisClusterStatus& written) {
  const auto is_listed = [&](const NodeId& id) { return std::ranges::count(written.nodes, id, &NodeSummary::id) != 0; };
  return std::ranges::any_of(plan.steps, [&](const Step& step) {
    const auto* meet = std::get_if<Meet>(&step);
    return meet != nullptr && !(is_listed(meet->at.node) && is_listed(meet->peer.node));
  });
}

bool lacks_revision(const World& world, const Restart& restart) {
  const auto given = world.revisions.find(restart.at.place.shard);
  return given == world.revisions.end() || given->second != restart.revision;
}

// A node's status does not tell of an order that it did not take.
void note_move(const Step& step, const Answer& answer, std::map<NodeId, RefusedMove>& refused) {
  const auto* move = std::get_if<MoveSlots>(&step);
  if (move == nullptr) return;
  refused.erase(move->at.node);
  if (is_failure(answer) && answer.kind != Answer::Kind::kFenced) refused[move->at.node] = {move->id, answer.reason};
}

// The text of a library's exception may quote any bytes, and a status must be UTF-8.
std::string printable(std::string_view text) {
  constexpr size_t kMostBytes = 500;
  std::string out(text.substr(0, kMostBytes));
  std::ranges::replace_if(
      out, [](char ch) { return ch < ' ' || ch > '~'; }, '?');
  return out;
}

// The text of the exception that `work` threw, if it did.
std::optional<std::string> exception_of(const auto& work) {
  try {
    work();
    return std::nullopt;
  } catch (const std::exception& thrown) {
    return printable(thrown.what());
  } catch (...) {
    return "an exception of an unknown type";
  }
}

}  // namespace

Reconciler::State& Reconciler::state_of(const RedisCluster& cluster) {
  const std::lock_guard lock(mutex_);
  auto& state = states_[cluster.key];
  if (!state || state->uid != cluster.uid) {
    state = std::make_unique<State>();
    state->uid = cluster.uid;
  }
  return *state;
}

Reconciler::State* Reconciler::find_state(const ObjectKey& key) {
  const std::lock_guard lock(mutex_);
  const auto found = states_.find(key);
  return found == states_.end() ? nullptr : found->second.get();
}

bool Reconciler::has_many_objects(std::stop_token stop) {
  if (!options_.idle_watch_above) return false;
  const auto all = parts_.resources.list({options_.call_timeout, std::move(stop)});
  return all && all->size() > *options_.idle_watch_above;
}

// Ends the round's list of warnings.
bool Reconciler::is_event(const ObjectKey& key, const std::string& error) {
  State* state = find_state(key);
  if (!state) return false;
  const auto warnings = std::exchange(state->warnings, {});
  return std::ranges::any_of(warnings, [&](const std::string& text) { return !text.empty() && error.ends_with(text); });
}

CallContext Reconciler::write_call(std::stop_token stop) const {
  return {options_.write_timeout.value_or(options_.call_timeout), std::move(stop)};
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

Outcome Reconciler::look_again(const ObjectKey& key, std::stop_token stop) {
  const State* state = find_state(key);
  if (!state || !state->idle) return reconcile(key, stop);
  const Idle& idle = *state->idle;
  const Millis left = std::chrono::ceil<Millis>(idle.until - parts_.clock.now());
  bool unchanged = false;
  if (left > Millis(0) && still_leading(idle.term).ok()) {
    (void)exception_of([&] { unchanged = idle.watch.is_unchanged(parts_.nodes, stop); });
  }
  return unchanged ? Outcome{.again = std::min(idle.interval, left)} : reconcile(key, stop);
}

Outcome Reconciler::reconcile(const ObjectKey& key, std::stop_token stop) {
  if (State* state = find_state(key)) state->idle.reset();
  Outcome outcome;
  const auto thrown = exception_of([&] { outcome = run_round(key, stop); });
  if (thrown) {
    outcome = failure("the operator failed on this resource: " + *thrown);
    // The same cause may break the report too. The log has the error either way.
    (void)exception_of([&] { report_exception(key, outcome.error, stop); });
  }
  outcome.error_is_event = is_event(key, outcome.error);
  return outcome;
}

// The next round that comes as far as a plan makes its conditions anew, and so drops this one.
void Reconciler::report_exception(const ObjectKey& key, const std::string& error, std::stop_token stop) {
  auto found = parts_.resources.get(key, {options_.call_timeout, stop});
  if (!found || !*found || !parts_.leadership.term()) return;
  State& state = state_of(**found);
  RedisCluster cluster = recall(state, std::move(**found));
  say(cluster, state, Event::Severity::kWarning, "InternalError", error);
  const Condition* stored = state.stored.condition("ReconcileFailed");
  const Condition failed{"ReconcileFailed", ConditionStatus::kTrue, "InternalError", error,
                         stored ? stored->last_transition : parts_.clock.wall()};
  std::erase_if(cluster.status.conditions, [&](const Condition& c) {
    return c.type == failed.type || c.type == "Stalled" || c.type == "Reconciling";
  });
  cluster.status.conditions.push_back(failed);
  cluster.status.conditions.push_back({"Stalled", failed.status, failed.type, error, failed.last_transition});
  resolve_release(cluster, options_.release);  // a status with a generation and no version counts as a very old one
  cluster.status.observed_generation = cluster.generation;
  cluster.status.phase = Phase::kFailed;
  state.cluster = std::move(cluster);
  if (const auto due = status_due(state); due && *due <= Millis(0)) write_status(state, write_call(stop));
}

Outcome Reconciler::run_round(const ObjectKey& key, std::stop_token stop) {
  const auto term = parts_.leadership.term();
  auto found = parts_.resources.get(key, {options_.call_timeout, stop});
  // An operator that stands by drops a deleted object too.
  if (found && !*found) {
    const Answer told = term ? parts_.backend.report_absent(key, write_call(stop)) : Answer::accepted();
    const std::lock_guard lock(mutex_);
    states_.erase(key);
    return is_failure(told) ? failure(told.reason) : Outcome();
  }
  if (!term) return failure("not leading: " + term.error().text);
  if (!found) return failure(found.error().text);
  parts_.nodes.set_term(*term);
  State& state = state_of(**found);
  RedisCluster stored = recall(state, std::move(**found));
  RedisCluster cluster = stored;
  resolve_release(cluster, options_.release);

  const Status chosen = parts_.backend.choose_persistence(cluster);
  auto observed = chosen ? observe(parts_.backend, parts_.nodes, cluster, options_, stop) : std::unexpected(chosen.error());
  if (!observed) {
    say(cluster, state, Event::Severity::kWarning, "ObserveFailed", observed.error().text);
    return failure(observed.error().text);
  }
  state.observed_at = parts_.clock.now();
  std::optional<Plan> refusal = plan_for_old_release(*observed, cluster, parts_.clock.wall());
  // For silent local nodes, the evidence is the version that the status had before the spec was raised.
  if (!refusal && !observed->world.has_pods) refusal = plan_for_old_release(*observed, stored, parts_.clock.wall());
  if (refusal) return leave_untouched(std::move(*refusal), observed->world, std::move(stored), state, *term, stop);
  parts_.backend.take_charge(cluster, {options_.call_timeout, stop});
  FencingTerm seen = *term;
  for (const auto& [place, status] : observed->nodes) seen.value = std::max(seen.value, status.fencing_term);
  if (seen > *term) return outgrow(state, *term, seen, stop);
  const std::optional<Trouble> rival = state.rivals.trouble(state.observed_at);
  if (rival) observed->world.troubles.push_back(*rival);

  if (!cluster.status.moves) state.refused_moves.clear();
  observed->refused_moves = state.refused_moves;
  const std::vector<News> ended = advance_transfers(cluster, *observed);
  if (!cluster.deleting) state.settings.look(settings_round(cluster, *term, stop), *observed);
  Plan plan = ops::plan(*observed, cluster, parts_.clock.wall());
  plan.news.insert(plan.news.end(), ended.begin(), ended.end());
  for (const ShardLoss& loss : plan.status.losses) {
    if (std::ranges::find(cluster.status.losses, loss) != cluster.status.losses.end()) continue;
    say(cluster, state, Event::Severity::kWarning, "DataLost", describe(loss));
  }
  cluster.status = plan.status;
  cluster.status.checked = parts_.clock.wall();
  state.cluster = cluster;
  state.choice.begin_round(cluster.generation);
  const Answer answer = carry_out(plan, *observed, cluster, state, *term, stop);
  for (const News& news : plan.news) say(cluster, state, state.choice.of_news(news));
  for (Event& event : state.choice.end_round(plan, parts_.clock.now())) say(cluster, state, std::move(event));
  if (answer.kind == Answer::Kind::kFenced) {
    if (rival) write_status_if_due(state, *term, stop);
    Outcome outcome = outgrow(state, *term, seen, stop);
    outcome.plan = std::move(plan);
    return outcome;
  }
  write_status_if_due(state, *term, stop);
  // Others read the roles: one who leads no more must not put old ones back.
  if (still_leading(*term).ok()) publish_roles(plan, cluster, state, stop);
  // After a conflict no status is left to write: a later round makes it anew.
  std::optional<Millis> write_in = state.cluster ? status_due(state) : options_.urgent_interval;
  if (write_in) write_in = std::max(*write_in, kSoon);

  if (is_failure(answer)) {
    Outcome outcome = failure(fmt::format("{}: {}", word_of(answer.kind), answer.reason));
    if (!state.write_failed) outcome.again = write_in;  // the back-off must not delay the status
    outcome.plan = std::move(plan);
    return outcome;
  }
  Millis again = answer.ok() ? plan.wait : kSoon;
  if (write_in) again = std::min(again, *write_in);
  if (const auto poll = state.settings.poll()) again = std::min(again, std::max(*poll, kSoon));
  const bool settled =
      answer.ok() && plan.steps.empty() && plan.status.phase == Phase::kReady && plan.roles == state.roles &&
      !state.settings.poll();
  if (settled && has_many_objects(stop)) {
    const Millis longest = std::min(IdleWatch::kLongest, write_in.value_or(IdleWatch::kLongest));
    state.idle = Idle{IdleWatch(*observed, parts_.nodes), *term, plan.wait, parts_.clock.now() + longest};
  }
  return {.failed = false, .again = again, .error = answer.reason, .plan = std::move(plan)};
}

Outcome Reconciler::leave_untouched(Plan plan, const World& world, RedisCluster cluster, State& state, FencingTerm term,
                                    std::stop_token stop) {
  // A refused spec.version must not become status.version, which applies once the field is removed.
  plan.status.version = cluster.status.version;
  plan.status.image = cluster.status.image;
  plan.status.spread = cluster.status.spread;
  Answer answer = still_leading(term);
  // The admission policy refuses a deletion until the objects have their owner again.
  if (answer.ok() && plan.status.ownerless && !cluster.spec.deletion_protection) {
    answer = parts_.backend.restore_owners(cluster, write_call(stop));
    plan.status.ownerless = world.lacks_owners || !world.complete;
  }
  if (plan.status.conditions != cluster.status.conditions) {
    say(cluster, state, Event::Severity::kWarning, plan.holds.front().name, plan.holds.front().message);
  }
  cluster.status = plan.status;
  state.cluster = std::move(cluster);
  write_status_if_due(state, term, stop);
  const Millis again = std::clamp(status_due(state).value_or(plan.wait), kSoon, plan.wait);
  return {.failed = is_failure(answer), .again = again, .error = answer.reason, .plan = std::move(plan)};
}

// The orders to nodes come first, and then the status: each write to the world may wait long for an admission webhook.
Answer Reconciler::carry_out(const Plan& plan, const Observed& observed, const RedisCluster& cluster, State& state,
                             FencingTerm term, std::stop_token stop) {
  if (cluster.deleting) return Answer::accepted();
  // The admission policy must refuse a deletion before any object loses its owner.
  if (state.written->ownerless != cluster.status.ownerless) {
    if (Answer written = write_status(state, write_call(stop)); !written.ok()) return written;
  }
  // Certificates expire during a pause too.
  if (cluster.spec.paused) {
    const Answer kept = keep_settings(observed, cluster, state, term, stop);
    return worse_of(kept, maintain(cluster, state, term, stop));
  }
  if (const Answer told = tell_term(observed, cluster, state, term, stop); !told.ok()) return told;
  // Before the first slot is assigned or moves: an operator that finds some of them owned must know the layout that they
  // are of, and one that finds them uneven, that they are on their way.
  const bool moves = cluster.status.moves.has_value();
  // Likewise before nodes wait for a restore or an import, and before they cease to.
  if (state.written->shards != cluster.status.shards || state.written->moves.has_value() != moves ||
      state.written->transfers.awaits_data() != cluster.status.transfers.awaits_data()) {
    const Answer written = write_status(state, write_call(stop));
    if (!written.ok()) {
      return {written.kind, "the status, which slots are assigned and moved by, cannot be written: " + written.reason};
    }
  }
  // A node that joins and then ends can only be forgotten if the status has its ID. A refused write stops no repair.
  if (!state.write_failed && introduces_unlisted_node(plan, *state.written)) {
    const Answer written = write_status(state, write_call(stop));
    if (written.kind == Answer::Kind::kConflict) return written;
  }
  Answer ordered = act(plan, observed, cluster, state, term, is_node_order, stop);
  if (ordered.kind == Answer::Kind::kFenced) return ordered;
  write_status_if_due(state, term, stop);
  ordered = worse_of(ordered, keep_settings(observed, cluster, state, term, stop));
  if (ordered.kind == Answer::Kind::kFenced) return ordered;

  // The steps wait for the next round after a slow maintain(). If that round called it again, they would wait for ever.
  const std::optional<Answer> earlier = std::exchange(state.maintained, std::nullopt);
  const Answer maintained = earlier ? *earlier : maintain(cluster, state, term, stop);
  const bool refused = maintained.kind == Answer::Kind::kRefused;
  if (!maintained.ok() && !refused) return worse_of(maintained, ordered);
  const auto chosen = refused ? needs_no_new_place : is_world_step;
  if (!earlier && is_outdated(state) && std::ranges::any_of(plan.steps, chosen)) state.maintained = maintained;
  const Answer acted = worse_of(ordered, act(plan, observed, cluster, state, term, chosen, stop));
  return acted.ok() ? maintained : acted;
}

SettingsKeeper::Round Reconciler::settings_round(const RedisCluster& cluster, FencingTerm term, std::stop_token stop) const {
  return {parts_.backend, parts_.nodes, cluster, term, parts_.clock.wall(), {options_.call_timeout, std::move(stop)}};
}

Answer Reconciler::keep_settings(const Observed& observed, const RedisCluster& cluster, State& state, FencingTerm term,
                                 std::stop_token stop) {
  if (const Answer leading = still_leading(term); !leading.ok()) return leading;
  const Answer answer = state.settings.act(settings_round(cluster, term, stop), observed, write_call(stop));
  if (std::string news = state.settings.take_news(); !news.empty()) {
    say(cluster, state, state.choice.of_news({false, "SettingsChanged", std::move(news), true}));
  }
  if (is_failure(answer)) say(cluster, state, Event::Severity::kWarning, "SettingsFailed", answer.reason);
  return answer;
}

Answer Reconciler::maintain(const RedisCluster& cluster, State& state, FencingTerm term, std::stop_token stop) {
  if (const Answer leading = still_leading(term); !leading.ok()) return leading;
  const Answer answer = parts_.backend.maintain(cluster, write_call(stop));
  if (is_failure(answer)) say(cluster, state, Event::Severity::kWarning, "MaintainFailed", answer.reason);
  return answer;
}

bool Reconciler::is_outdated(const State& state) const {
  return parts_.clock.now() - state.observed_at > kOldestObservation;
}

// No step depends on another, so that one that is refused keeps no other from being done. Silence ends the steps: each
// further call may cost its whole timeout; and so does a newer operator.
Answer Reconciler::act(const Plan& plan, const Observed& observed, const RedisCluster& cluster, State& state,
                       FencingTerm term, bool (*chosen)(const Step&), std::stop_token stop) {
  Answer worst = Answer::accepted();
  for (const Step& step : plan.steps) {
    if (stop.stop_requested()) return Answer::unanswered("stopping");
    if (!chosen(step) || !state.pacer.may_send(step, parts_.clock.now())) continue;
    const CallContext call = is_node_order(step) ? CallContext{options_.call_timeout, stop} : write_call(stop);
    // This process may have been suspended since it looked.
    if (const Answer leading = still_leading(term); !leading.ok()) return leading;
    const std::string words = Wording(observed, cluster).step(step);
    Answer answer = Answer::accepted();
    // The writes for a new revision may take long, so they come before the last check ahead of the node's end.
    const auto* restart = std::get_if<Restart>(&step);
    if (restart && !is_outdated(state) && lacks_revision(observed.world, *restart)) {
      answer = parts_.backend.ensure_shard(cluster, restart->at.place.shard, restart->size, restart->revision, call);
    }
    if (answer.ok()) {
      if (is_outdated(state)) return worse_of(worst, Answer::conflict("the observation is too old to act on"));
      answer = execute(step, observed, cluster, parts_.backend, parts_.nodes, call);
    }
    note_move(step, answer, state.refused_moves);
    if (answer.ok()) {
      state.pacer.accepted(step, parts_.clock.now());
      say(cluster, state, state.choice.of_step(step, words));
      continue;
    }
    const std::string what = fmt::format("{}: {}: {}", words, word_of(answer.kind), answer.reason);
    // After a conflict, the next round sees the new state. A new cluster's pods wait for its Secrets in this way.
    // A refused resize is a conflict too, but only its event tells why the pod restarts.
    const bool is_detail = answer.kind == Answer::Kind::kConflict && !std::holds_alternative<Resize>(step);
    if (is_detail) state.warnings.push_back(what);
    say(cluster, state,
        {.severity = is_detail ? Event::Severity::kNormal : Event::Severity::kWarning,
         .reason = std::string(name_of(step)) + (is_detail ? "Deferred" : "Failed"),
         .message = what,
         .is_detail = is_detail});
    if (worst.ok() || worst.kind == Answer::Kind::kConflict) worst = {answer.kind, what};
    if (answer.kind == Answer::Kind::kUnanswered || answer.kind == Answer::Kind::kFenced) return {answer.kind, what};
  }
  return worst;
}

void Reconciler::say(const RedisCluster& cluster, State& state, Event::Severity severity, std::string reason,
                     std::string message) {
  say(cluster, state, {.severity = severity, .reason = std::move(reason), .message = std::move(message)});
}

void Reconciler::say(const RedisCluster& cluster, State& state, Event event) {
  event.at = parts_.clock.wall();
  if (event.severity == Event::Severity::kWarning) state.warnings.push_back(event.message);
  if (!state.events.admit(event, parts_.clock.now())) return;
  if (options_.log_events) log_event(cluster.key, event);
  parts_.backend.emit(cluster.key, event);
}

void Reconciler::publish_roles(const Plan& plan, const RedisCluster& cluster, State& state, std::stop_token stop) {
  if (plan.roles.empty() || plan.roles == state.roles) return;
  if (parts_.backend.set_roles(cluster.key, plan.roles, write_call(stop)).ok()) state.roles = plan.roles;
}

std::optional<Millis> Reconciler::status_due(const State& state) const {
  if (!state.cluster || state.written == state.cluster->status) return std::nullopt;
  const RedisClusterStatus& status = state.cluster->status;
  const bool urgent = !state.write_failed && is_urgent(*state.written, status);
  const Millis interval =
      urgent ? std::min(options_.urgent_interval, options_.status_interval) : options_.status_interval;
  const Instant due = only_counts_differ(*state.written, status) ? state.counted_at + options_.count_interval
                                                                 : state.written_at + interval;
  return std::chrono::ceil<Millis>(due - parts_.clock.now());
}

void Reconciler::write_status_if_due(State& state, FencingTerm term, std::stop_token stop) {
  const auto due = status_due(state);
  if (due && *due <= Millis(0) && still_leading(term).ok()) write_status(state, write_call(stop));
}

// A conflict says that somebody else wrote since we read. What they know counts from then on, and not what is
// remembered here: this process may have been suspended while another one led.
Answer Reconciler::write_status(State& state, const CallContext& call) {
  RedisCluster& cluster = *state.cluster;
  Answer answer = parts_.resources.write_status(cluster, call);
  state.write_failed = is_failure(answer);
  state.counted_at = parts_.clock.now();
  // A write of counts must not delay the next piece of news.
  if (!only_counts_differ(*state.written, cluster.status)) state.written_at = state.counted_at;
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
    State& each = *state;
    if (status_due(each)) (void)exception_of([&] { write_status(each, {options_.call_timeout, {}}); });
  }
}

}  // namespace guccho::ops
