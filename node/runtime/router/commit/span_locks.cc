// How a span gets its locks and gives them up.
#include <algorithm>
#include <tuple>

#include "node/base/clock.h"
#include "node/base/clock_skew.h"
#include "node/base/log.h"
#include "node/commands/scripts/scripting.h"
#include "node/resp/reply_reader.h"
#include "node/runtime/router/commit/span.h"
#include "node/runtime/router/commit/step_calls.h"
#include "node/runtime/router/links/router_reply.h"
#include "node/runtime/worker/core/proxy_exec.h"

namespace guccho::runtime {

using commands::Part;
using locks::Acquisition;

namespace {

// Synchronised clocks differ by less. They keep the copies, and one time for all owners.
constexpr Millis kIgnoredSkew{20};

Steps send_step(Job& job, Call call) {
  co_await job.at_owner(call);
}

bool forbids_locks(const Call& refused) {
  if (read_refusal(refused.reply).kind == RefusalKind::kAsk || refused.reply.contains(commands::kOtherServer))
    return true;
  return refused.state == Call::State::kDone &&
         (!refused.marked || without_abort(resp::text_of(refused.reply)).starts_with("NOPERM"));
}

}  // namespace

// A shard keeps its ID through a failover, so all coordinators lock in one order.
bool Span::form_groups(std::string& obstacle) {
  if (wants_all_) {
    for (const Slot slot : job.worker.routes().shard_slots) need(slot, 0);
  }
  const bool writes = std::ranges::any_of(needs_, [](const auto& entry) { return entry.second != Part::Need::kRead; });
  std::map<std::pair<NodeId, NodeId>, Group> by_shard;
  for (const auto& [slot, need] : needs_) {
    Route route(slot);
    const cluster::NodeView* owner = route.next_node(job.view());
    if (owner == nullptr || !owner->is_guccho()) {
      obstacle = route.failure(job.view());
      return false;
    }
    Group& group = by_shard[{owner->shard_id, owner->id}];
    group.shard = owner->shard_id;
    group.node = owner->id;
    group.slots.push_back(slot);
    if (const auto stored = stored_bytes_.find(slot); stored != stored_bytes_.end()) group.bytes += stored->second;
    group.need = std::max({group.need, need, writes ? Part::Need::kKeep : Part::Need::kRead});
  }
  groups_.clear();
  groups_.reserve(by_shard.size());
  group_of_.clear();
  for (auto& [shard, group] : by_shard) {
    for (const Slot slot : group.slots) group_of_[slot] = groups_.size();
    groups_.push_back(std::move(group));
  }
  copies_.reset();
  if (!predicts_) return true;
  copies_.emplace(job, caller);
  for (const std::string& key : copied_keys_) groups_[group_of(key_slot(key))].to_copy.push_back(key);
  return true;
}

// A group that has a lock gets further slots. Any other request has a new ID, so that a late one and its unlock concern
// no other.
Call Span::call_about_lock(Group& group, Part::Step step, std::span<const Slot> slots) {
  const bool is_new = group.lock == 0;
  if (is_new) {
    group.lock = job.jobs.random().below(INT64_MAX) + 1;
    group.asked_at = wall_now();
    job.worker.node().locks.set_used(group.lock, true);
  }
  std::vector<std::string_view> words{"EXISTS"};
  for (const Slot slot : slots) words.push_back(name_in_slot(slot));
  Call call{.message = {.request = encode(words)},
            .route = Route(slots.front()),
            .alone = step != Part::Step::kTryLock,
            .node = group.node};
  call.kind = {.purpose = extensions_ == 0 ? Purpose::kLocks : Purpose::kSteps, .db = copies_ ? caller.db : Database()};
  Part part = part_for(group, step, is_new ? group.need : std::min(group.need, Part::Need::kKeep));
  part.bytes = is_new ? group.bytes : 0;
  part.number = is_new ? 0 : 1;
  if (wants_all_) part.detail = Part::kWholePrimary;
  ask_for_copies(group, part, call.message);
  call.message.open_with(part);
  return call;
}

void Span::take_grant(Group& group, const Call& call) {
  resp::Elements grant(call.reply);
  group.lineage = static_cast<uint64_t>(resp::integer_of(grant.next()));
  const std::string_view write_refusal = resp::text_of(grant.next());
  const std::string_view memory_refusal = resp::text_of(grant.next());
  // As in Redis, a script's own writes do not stop it.
  if (group.written_bytes == 0) {
    group.write_refusal = write_refusal;
    group.memory_refusal = memory_refusal;
  }
  const std::string_view copies = grant.next();
  // A lock keeps the skew of its first grant, so that its time stands still.
  if (const UnixMillis theirs{Millis(resp::integer_of(grant.next()))}; group.asked_at != UnixMillis()) {
    const UnixMillis now = wall_now();
    const bool differs = std::chrono::abs(proven_skew(theirs, std::exchange(group.asked_at, {}), now)) > kIgnoredSkew;
    group.clock_skew = differs ? theirs - now : Millis(0);
  }
  group.covered_slots = resp::integer_of(grant.next());
  take_copies(group, copies);
}

// This node may not know of a new primary yet. No slot leaves a locked primary, so the owners' counts show that.
bool Span::covers_wanted_slots() {
  covered_slots_ = 0;
  for (const Group& group : groups_) covered_slots_ += group.covered_slots;
  return !wants_all_ || holds_all();
}

// This node would judge the expiry of a copy by its own clock.
void Span::take_copies(const Group& group, std::string_view reply) {
  if (copies_) copies_->take(group.to_copy, group.clock_skew == Millis(0) ? reply : std::string_view());
}

void Span::forget_lock(Group& group) {
  job.worker.node().locks.set_used(std::exchange(group.lock, 0), false);
}

void Span::unlock(Group& group) {
  if (group.lock == 0) return;
  Call call = step_at_owner(group.slots.front(), part_for(group, Part::Step::kUnlock, Part::Need::kRead));
  job.jobs.start([&call](Job& own) { return send_step(own, std::move(call)); }, nullptr, 0).slot = group.slots.front();
  forget_lock(group);
}

Steps Span::ask_for_locks(std::span<Group> groups, const Acquisition::Step& step,
                          std::vector<Acquisition::Answer>& answers, std::string& obstacle) {
  const bool waits = step.kind == Acquisition::Step::Kind::kWait;
  std::vector<Call> calls;
  calls.reserve(groups.size());
  for (Group& group : groups)
    calls.push_back(call_about_lock(group, waits ? Part::Step::kLock : Part::Step::kTryLock, group.slots));
  // A wait that times out loses its place in the queue, so the next one is longer.
  constexpr uint32_t kMostDoublings = 4;
  const uint32_t doublings = waits ? std::min(lost_places_, kMostDoublings) : 0;
  constexpr Millis kWaitOfShortcut{50};
  const Millis patience = step.patience.value_or(job.time_left()) * (1 << doublings);
  co_await job.at_nodes(calls, waits && is_shortcut ? kWaitOfShortcut : patience);
  answers.assign(calls.size(), Acquisition::Answer::kGranted);
  for (size_t i = 0; i < calls.size(); ++i) {
    const Call& call = calls[i];
    const std::string_view error = call.ok() ? "" : resp::text_of(call.reply);
    const bool is_answered = call.ok() || error == commands::kLockBusy;
    is_answered ? void(refusers_.erase(call.node)) : void(refusers_.insert(call.node));
    if (is_answered || error == commands::kLockPaused || (!waits && call.state == Call::State::kUnknown))
      job.upstreams.outages().set_stalled(call.node, !is_answered);
    if (call.ok()) {
      take_grant(groups[i], call);
      continue;
    }
    if (call.state != Call::State::kUnknown) forget_lock(groups[i]);
    answers[i] = error == commands::kLockBusy ? Acquisition::Answer::kBusy : Acquisition::Answer::kNotNow;
    const bool has_lost_place = waits && call.state == Call::State::kUnknown;
    lost_places_ += has_lost_place ? 1 : 0;
    if (error == commands::kLockPaused || error == commands::kLockBusy || has_lost_place) job.renew_deadline();
    const bool says_why = read_refusal(call.reply).kind == RefusalKind::kNotNow;
    obstacle = says_why ? std::string(error) : call.route.failure(job.view());
    if (has_lost_place) obstacle = commands::kLockBusy;
    cannot_lock_ |= has_fallback && forbids_locks(call);
    if (!cannot_lock_ && (call.state != Call::State::kDone || call.keys_apart)) continue;
    give_up(Cause::kRefused, without_abort(error));
  }
}

// The time is read now, so it is later than each expiry that an owner has carried out.
void Span::note_all_held() {
  clock_ = wall_now();
  if (copies_) copies_->set_time(clock_);
  for (Group& group : groups_) group.to_copy.clear();
}

// The span holds no lock meanwhile, so a sick owner delays no client of the healthy ones.
Steps Span::probe_stalled_owners(uint32_t pauses, bool& all_answer, std::string& obstacle) {
  const Acquisition::Step step = Acquisition(1, pauses).step();
  std::vector<Acquisition::Answer> answers;
  all_answer = true;
  for (Group& group : groups_) {
    const cluster::NodeView* node = job.view().find(group.node);
    const bool is_doubtful = node == nullptr || !is_reachable(*node) || refusers_.contains(group.node) ||
                             job.upstreams.outages().is_stalled(group.node);
    if (!is_doubtful || !all_answer || groups_.size() == 1) continue;
    if (is_shortcut) co_return void(all_answer = false);
    co_await ask_for_locks({&group, 1}, step, answers, obstacle);
    unlock(group);
    all_answer = answers.front() != Acquisition::Answer::kNotNow;
  }
}

Steps Span::acquire(uint32_t pauses, bool& is_held, std::string& obstacle) {
  std::vector<Acquisition::Answer> answers;
  Acquisition course(groups_.size(), pauses);
  for (; is_good() && course.step().kind != Acquisition::Step::Kind::kPause; course.advance(answers)) {
    const Acquisition::Step step = course.step();
    if (step.kind == Acquisition::Step::Kind::kHeld) {
      is_held = covers_wanted_slots();
      co_return void(obstacle = is_held ? "" : kSlotsUncovered);
    }
    const std::span<Group> rest = std::span(groups_).subspan(step.keeps);
    for (Group& group : rest) unlock(group);
    if (step.kind == Acquisition::Step::Kind::kWait) {
      job.worker.stats().router_lock_conflicts.add();
      if (end_turn) end_turn();
    }
    co_await ask_for_locks(step.kind == Acquisition::Step::Kind::kTry ? rest : rest.first(1), step, answers, obstacle);
  }
}

bool Span::needs_shard_given_up() const {
  return std::ranges::any_of(needs_, [this](const auto& need) { return job.upstreams.is_given_up(need.first); });
}

Steps Span::lock() {
  std::string obstacle;
  for (uint32_t pauses = 0; is_good(); ++pauses) {
    if (job.worker.routes().has_other_server) {
      cannot_lock_ = has_fallback;
      co_return give_up(Cause::kRefused, commands::kOtherServer);
    }
    bool may_begin = form_groups(obstacle);
    bool is_held = false;
    if (may_begin) co_await probe_stalled_owners(pauses, may_begin, obstacle);
    if (may_begin) co_await acquire(pauses, is_held, obstacle);
    if (is_held) co_return note_all_held();
    for (Group& group : groups_) unlock(group);
    if (end_turn) end_turn();
    if (is_shortcut) co_return give_up(Cause::kConflict, obstacle);
    if (pauses == 0) job.worker.stats().router_waits.add();
    if (is_good() && (job.is_overdue() || job.is_abandoned() || needs_shard_given_up())) {
      job.worker.stats().router_timeouts.add();
      give_up(Cause::kLimit, obstacle);
    }
    if (is_good()) co_await job.sleep();
  }
}

}  // namespace guccho::runtime
