// How a span gets its locks and gives them up, and how an owner ends those that no coordinator uses.
#include <algorithm>
#include <tuple>

#include "node/base/log.h"
#include "node/commands/scripts/scripting.h"
#include "node/resp/reply_reader.h"
#include "node/runtime/router/procedures.h"
#include "node/runtime/router/router.h"
#include "node/runtime/router/router_reply.h"
#include "node/runtime/router/span.h"
#include "node/runtime/worker/core/proxy_exec.h"

namespace guccho::runtime {

using commands::Part;
using locks::Acquisition;

namespace {

// A transaction that waits for this one while it has the slot gives up within a second.
constexpr Millis kLongestExtension{3000};
// For a transaction that can still begin again.
constexpr Millis kShortExtension{40};

// The job's request is the opening of the message.
Steps send_unlock(Job& job) {
  Call call{.message = {.request = encode({"EXISTS", name_in_slot(job.slot)}), .transaction = true},
            .route = Route(job.slot),
            .purpose = Purpose::kParts};
  call.message.opening = job.request;
  co_await job.at_owner(call);
}

}  // namespace

Span::Span(Job& its_job)
    : job(its_job),
      caller(caller_of(*its_job.client)),
      rights_(caller.user ? proxy_exec_request(*caller.user) : ""),
      db_(caller.db),
      version_(caller.resp) {}

void Span::reset() {
  groups_.clear();
  group_of_.clear();
  db_ = caller.db;
  version_ = caller.resp;
  state_ = State::kGood;
  locked_ = written_ = reply_lost_ = false;
}

void Span::need(Slot slot, uint32_t command_flags) {
  needs_[slot] = std::max(needs_[slot], commands::need_of(command_flags));
}

void Span::need(const commands::CommandSpec& spec, Words args) {
  std::vector<commands::KeyPosition> keys;
  const uint32_t flags = job.worker.script_inspector().effective_flags(spec, args);
  if (!spec.keys.empty()) commands::find_keys(spec, args, keys);
  for (const commands::KeyPosition& key : keys) {
    const bool only_read = (key.flags & commands::kKeyRO) != 0 && spec.group != "stream" && has_effect(flags);
    need(key_slot(args[key.index]), only_read ? uint32_t{commands::kMayReplicate} : flags);
  }
  if ((flags & commands::kDenyOom) == 0 || commands::is_script_call(spec)) return;
  // A key's values follow it.
  for (size_t i = 0; i < keys.size(); ++i) {
    const size_t end = i + 1 < keys.size() ? keys[i + 1].index : args.size();
    uint64_t& bytes = stored_bytes_[key_slot(args[keys[i].index])];
    for (size_t at = keys[i].index; at < end; ++at) bytes += args[at].size();
  }
}

bool Span::holds_at(const NodeId& node) const {
  return std::ranges::count(groups_, node, &Group::node) != 0;
}

// A shard keeps its ID through a failover, so all coordinators lock in one order.
bool Span::form_groups(std::string& obstacle) {
  const bool writes = std::ranges::any_of(needs_, [](const auto& entry) { return entry.second != Part::Need::kRead; });
  std::map<std::pair<NodeId, NodeId>, Group> by_shard;
  for (const auto& [slot, need] : needs_) {
    Route route(slot);
    const cluster::NodeView* owner = route.next_node(job.view());
    if (owner == nullptr) {
      obstacle = route.failure(job.view());
      return false;
    }
    Group& group = by_shard[{owner->shard_id, owner->id}];
    group.node = owner->id;
    group.slots.push_back(slot);
    group.bytes += stored_bytes_[slot];
    group.need = std::max({group.need, need, writes ? Part::Need::kKeep : Part::Need::kRead});
  }
  groups_.clear();
  group_of_.clear();
  for (auto& [shard, group] : by_shard) {
    for (const Slot slot : group.slots) group_of_[slot] = groups_.size();
    groups_.push_back(std::move(group));
  }
  return true;
}

std::string Span::opening(const Group& group, Part::Step step, Part::Need need) const {
  Part part{.step = step, .need = need, .lock = group.lock, .number = group.parts, .coordinator = job.view().self().id};
  if (part.takes_lock() && !written_) part.bytes = group.bytes;
  const std::vector<std::string> words = commands::words_of(part);
  return encode(std::vector<std::string_view>(words.begin(), words.end()));
}

std::string Span::opening_of_check() const {
  return opening(groups_.front(), Part::Step::kCheck, Part::Need::kRead);
}

// Each request has a new ID, so that a late one and its unlock concern no other.
Call Span::call_about_lock(Group& group, Part::Step step) {
  unlock(group);
  group.lock = job.router.random().below(INT64_MAX) + 1;
  job.worker.node().locks.set_used(group.lock, true);
  std::vector<std::string_view> words{"EXISTS"};
  for (const Slot slot : group.slots) words.push_back(name_in_slot(slot));
  Call call{.message = {.request = encode(words), .transaction = true},
            .route = Route(group.slots.front()),
            .purpose = Purpose::kLocks,
            .alone = step != Part::Step::kTryLock};
  call.message.opening = opening(group, step, group.need);
  call.node = group.node;
  return call;
}

void Span::unlock(Group& group) {
  if (group.lock == 0) return;
  Job& unlocker = job.router.jobs().start(send_unlock, nullptr, 0);
  unlocker.slot = group.slots.front();
  unlocker.request = opening(group, Part::Step::kUnlock, Part::Need::kRead);
  job.worker.node().locks.set_used(std::exchange(group.lock, 0), false);
}

Steps Span::ask_for_locks(std::span<Group> groups, const Acquisition::Step& step,
                          std::vector<Acquisition::Answer>& answers, std::string& obstacle) {
  const bool waits = step.kind == Acquisition::Step::Kind::kWait;
  std::vector<Call> calls;
  for (Group& group : groups) calls.push_back(call_about_lock(group, waits ? Part::Step::kLock : Part::Step::kTryLock));
  co_await job.at_nodes(calls, step.patience.value_or(job.time_left()));
  answers.assign(calls.size(), Acquisition::Answer::kGranted);
  for (size_t i = 0; i < calls.size(); ++i) {
    const Call& call = calls[i];
    if (call.ok()) continue;
    if (call.state != Call::State::kUnknown) job.worker.node().locks.set_used(std::exchange(groups[i].lock, 0), false);
    const std::string_view error = resp::text_of(call.reply);
    answers[i] = error == commands::kLockBusy ? Acquisition::Answer::kBusy : Acquisition::Answer::kNotNow;
    if (error == commands::kLockPaused) job.renew_deadline();
    const bool says_why = read_refusal(call.reply).kind == RefusalKind::kNotNow;
    obstacle = says_why ? std::string(error) : call.route.failure(job.view());
    if (waits && call.state == Call::State::kUnknown) obstacle = commands::kLockBusy;
    if (call.state != Call::State::kDone || call.keys_apart) continue;
    refused_ = true;
    give_up(without_abort(error));
  }
}

Steps Span::lock() {
  job.outlives_client = locked_ = true;
  std::string obstacle;
  std::vector<Acquisition::Answer> answers;
  for (uint32_t pauses = 0; is_good(); ++pauses) {
    if (form_groups(obstacle)) {
      Acquisition course(groups_.size(), pauses);
      for (; is_good() && course.step().kind != Acquisition::Step::Kind::kPause; course.advance(answers)) {
        const Acquisition::Step step = course.step();
        locked_at_ = job.router.upstreams().now();
        if (step.kind == Acquisition::Step::Kind::kHeld) co_return;
        const std::span<Group> rest = std::span(groups_).subspan(step.keeps);
        for (Group& group : rest) unlock(group);
        if (step.kind == Acquisition::Step::Kind::kWait) job.worker.stats().router_lock_conflicts.add();
        co_await ask_for_locks(step.kind == Acquisition::Step::Kind::kTry ? rest : rest.first(1), step, answers,
                               obstacle);
      }
    }
    for (Group& group : groups_) unlock(group);
    if (pauses == 0) job.worker.stats().router_waits.add();
    if (is_good() && (job.is_overdue() || job.client == nullptr)) {
      job.worker.stats().router_timeouts.add();
      give_up(obstacle);
    }
    if (is_good()) co_await job.sleep();
  }
}

// It is out of order, so only the time limit ends a cycle.
Steps Span::lock_again(Group& group, Millis longest) {
  const Instant end = job.router.upstreams().now() + longest;
  for (;;) {
    if (const cluster::NodeView* owner = Route(group.slots.front()).next_node(job.view())) {
      group.node = owner->id;
      Call call = call_about_lock(group, Part::Step::kFirstLock);
      const auto left = std::chrono::ceil<Millis>(end - job.router.upstreams().now());
      co_await job.at_node(call, std::min(left, kLongestExtension));
      if (call.ok()) co_return;
      unlock(group);
    }
    if (job.router.upstreams().now() >= end) co_return;
    co_await job.sleep();
  }
}

Steps Span::extend(Slot slot) {
  Group group{.slots = {slot}, .need = std::min(groups_.front().need, Part::Need::kKeep)};
  need(slot, commands::flags_of(group.need));
  co_await lock_again(group, written_ || repeats_ == kMostRepeats ? kLongestExtension : kShortExtension);
  if (group.lock == 0 && !written_) state_ = State::kRepeat;
  if (group.lock == 0) co_return;
  group_of_[slot] = groups_.size();
  groups_.push_back(std::move(group));
}

// Silence alone ends no lock: its transaction may have written elsewhere.
Steps procedures::check_locks(Job& job) {
  NodeState& node = job.worker.node();
  const Instant now = job.router.upstreams().now();
  std::vector<std::tuple<locks::LockId, NodeId, Instant>> old;
  node.locks.with([&](const locks::LockTable& table) {
    for (const auto& [id, lock] : table.locks()) {
      if (now - lock.since >= kLockCheckAge) old.emplace_back(id, lock.coordinator, lock.since);
    }
  });
  std::vector<Call> calls;
  for (const auto& [id, coordinator, since] : old) {
    calls.push_back({.message = {.request = encode({"CLUSTER", "ROUTER", "USES", std::to_string(id)})},
                     .purpose = Purpose::kQuestions});
    calls.back().node = coordinator;
  }
  co_await job.at_nodes(calls, Acquisition::kFirstPatience);
  for (size_t i = 0; i < calls.size(); ++i) {
    const auto [id, coordinator, since] = old[i];
    const cluster::NodeView* known = job.view().find(coordinator);
    std::string_view why;
    if (now - since >= locks::kLongestLock) why = "has held it for too long";
    if (!calls[i].ok() && (known == nullptr || known->has(bus::kFlagFail))) why = "has failed";
    if (calls[i].ok() && resp::integer_of(calls[i].reply) == 0) why = "does not use it any more";
    const bool may_log = job.worker.routes().is_primary && !node.pauses.holds(job.worker.now(), true);
    const auto is_held = [id = id](locks::LockTable& table) { return table.find(id) != nullptr; };
    if (why.empty() || !may_log || job.worker.serves_busy() || !node.locks.with(is_held)) continue;
    log::warning("A lock of a transaction over several primaries ends, since node {} {}", coordinator.view(), why);
    job.worker.stats().locks_ended.add();
    job.worker.parts().end_lock(id);
  }
  job.router.end_lock_check();
}

}  // namespace guccho::runtime
