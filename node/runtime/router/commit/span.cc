// A span's attempts, and the commands that it collects.
#include "node/runtime/router/commit/span.h"

#include <algorithm>
#include <utility>

#include "node/commands/scripts/scripting.h"
#include "node/resp/reply_reader.h"
#include "node/runtime/worker/core/proxy_exec.h"

namespace guccho::runtime {

Span::Span(Job& its_job, ScriptFibers& its_fibers)
    : job(its_job),
      fibers(its_fibers),
      caller(its_job.caller()),
      rights_(caller.user ? proxy_exec_request(*caller.user) : "") {}

void Span::need(Slot slot, uint32_t command_flags) {
  Part::Need& known = needs_[slot];
  known = std::max(known, commands::need_of(command_flags));
}

void Span::need(const commands::CommandSpec& spec, Words args) {
  std::vector<commands::KeyPosition> keys;
  const uint32_t flags = job.uses.script_inspector.effective_flags(spec, args);
  if (!spec.keys.empty()) commands::find_keys(spec, args, keys);
  for (const commands::KeyPosition& key : keys) {
    const bool only_read = (key.flags & commands::kKeyRO) != 0 && spec.group != "stream" && has_effect(flags);
    need(key_slot(args[key.index]), only_read ? uint32_t{commands::kMayReplicate} : flags);
  }
  // Any lock serves for a message, but it must allow effects.
  if (keys.empty() && (has_effect(flags) || reads_all_keys(spec))) need(job.slot, flags);
  wants_all_ |= clears_all_keys(spec) || (reads_all_keys(spec) && isolates_commands(job.worker));
  // Each command of these depends on the reply to the last one.
  if (commands::is_script_call(spec) || spec.split_move != nullptr) {
    predicts_ = true;
    for (const commands::KeyPosition& key : keys) copied_keys_.emplace_back(args[key.index]);
    if (keys.empty()) need(job.slot, 0);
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

// ---- attempts ----

void Span::reset() {
  groups_.clear();
  group_of_.clear();
  copies_.reset();
  wrote_at_.clear();
  use_later(caller.db, caller.resp);
  pending_kind_ = wanted_;
  state_ = State::kGood;
  extensions_ = 0;
  covered_slots_ = 0;
  drops_indexes = cannot_lock_ = locked_ = written_ = false;
}

void Span::give_up(Cause cause, std::string_view error) {
  if (locked_ && state_ == State::kFailed) return;
  state_ = State::kFailed;
  cause_ = cause;
  failure_ = written_ && !error.starts_with("UNCERTAIN")
                 ? "UNCERTAIN only a part of the transaction over several primaries was done: " + std::string(error)
                 : std::string(error);
}

void Span::repeat(Cause cause, std::string_view error) {
  if (!is_good()) return;
  give_up(cause, error);
  state_ = State::kRepeat;
}

void Span::count_attempt() const {
  metrics::WorkerStats& stats = job.worker.stats();
  const std::array aborts = {&stats.aborts_conflict, &stats.aborts_lock_lost, &stats.aborts_misprediction,
                             &stats.aborts_refused,  &stats.aborts_limit,     &stats.aborts_killed};
  if (is_good()) return stats.transaction_commits.add();
  if (cause_ != Cause::kUncertain) aborts[std::to_underlying(cause_)]->add();
}

Steps Span::attempt(const Body& body) {
  reset();
  job.outlives_client = locked_ = true;
  co_await lock();
  if (is_good()) co_await body(*this);
  if (is_good()) co_await commit();
  for (Group& group : groups_) unlock(group);
  for (const uint32_t node : wrote_at_) job.note_write_at(node);
  copies_.reset();
  count_attempt();
  if (is_good() && drops_indexes) co_await job.jobs.drop_indexes(job);
  job.outlives_client = false;
}

Steps Span::run(const Body& body) {
  constexpr uint32_t kMostAttempts = 16;
  for (uint32_t failures = 0;;) {
    co_await attempt(body);
    if (state_ != State::kRepeat || is_shortcut) co_return;
    // Conflicts end by themselves, since a later attempt locks all slots.
    if (cause_ != Cause::kConflict) ++failures;
    if (job.is_abandoned() || failures == kMostAttempts) {
      co_return give_up(cause_,
                        "TRYAGAIN The transaction over several primaries was undone again and again, and nothing was "
                        "written. The last reason: " +
                            failure_);
    }
    job.renew_deadline();
    job.outlives_client = true;
    if (cause_ == Cause::kLockLost && failures > 1) co_await job.sleep();
  }
}

Steps Span::run_once(const Body& body) {
  conflicts_ = 3;  // so it waits for a further lock
  can_repeat_ = false;
  return attempt(body);
}

Steps Span::run_unlocked(const Body& body) {
  reset();
  co_await body(*this);
  co_await send_unlocked();
}

// ---- commands ----

// A span has no time until it holds all its locks. The steps before that run no command, and tell the time 0.
commands::Part Span::part_for(const Group& group, Part::Step step, Part::Need need) const {
  return {.step = step,
          .need = need,
          .lock = group.lock,
          .number = group.parts,
          .coordinator = job.view().self().id,
          .clock = clock_ == UnixMillis() ? clock_ : clock_ + group.clock_skew};
}

commands::Part Span::check_of_watch() const {
  return part_for(groups_.front(), Part::Step::kCheck, Part::Need::kRead);
}

size_t Span::group_of(Slot slot) {
  const auto [found, is_new] = group_of_.try_emplace(slot, groups_.size());
  if (is_new) groups_.push_back({.slots = {slot}});
  return found->second;
}

bool Span::may_copy(size_t bytes) {
  constexpr size_t kUncheckedBytes = size_t{256} << 10;
  constexpr size_t kCopies = 3;
  if (!locked_ || bytes < kUncheckedBytes || has_room_for(kCopies * bytes)) return true;
  give_up(Cause::kLimit, kNoRoomAtCoordinator);
  return false;
}

void Span::Awaited::take(std::string_view reply) const {
  if (place == nullptr || (is_sum && place->starts_with('-'))) return;
  if (!is_sum || !reply.starts_with(':')) return void(*place = reply);
  *place = ":" + std::to_string(resp::integer_of(*place) + resp::integer_of(reply)) + "\r\n";
}

void Span::add_command(Slot slot, Words words, Awaited awaited) {
  if (!may_copy(resp::request_bytes(words))) return;
  Group& group = groups_[group_of(slot)];
  const commands::CommandSpec& spec = *commands::resolve(words);
  const size_t before = group.pending.request.size();
  group.pending.request += encode(words);
  ++group.pending.commands;
  group.pending.describe(job.uses.script_inspector, spec, words);
  if (has_effect(spec.flags)) group.written_bytes += group.pending.request.size() - before;
  group.may_take_long |= !spec.plain && !spec.has(commands::kFast) && spec.scope != commands::Scope::kEachKey;
  group.publishes |= spec.has(commands::kPubsub) && has_effect(spec.flags);
  if (std::optional<std::string> predicted = copies_ ? copies_->run(spec, words, db(), version()) : std::nullopt) {
    group.replies.push_back({.predicted = has_effect(spec.flags) ? *predicted : ""});
    return awaited.take(*predicted);
  }
  group.is_awaited |= awaited.place != nullptr;
  group.replies.push_back(std::move(awaited));
  if (!copies_ || db() != caller.db) return;
  for (const commands::KeyPosition& key : copies_->keys()) group.to_copy.emplace_back(words[key.index]);
}

void Span::note_listed(std::string_view keys) {
  if (copies_ && holds_all() && db() == caller.db) copies_->note_existing(keys);
}

bool Span::Group::is_full() const {
  constexpr size_t kMostCommands = 1000;
  constexpr size_t kMostBytes = size_t{1} << 20;
  return replies.size() >= kMostCommands || pending.request.size() >= kMostBytes;
}

void Span::Group::clear_pending() {
  pending = {.commands = 0, .transaction = true};
  replies.clear();
  to_copy.clear();
  may_take_long = is_awaited = false;
}

bool Span::has_effects() const {
  return std::ranges::any_of(groups_, [](const Group& group) { return group.written_bytes != 0; });
}

bool Span::is_full() const {
  return std::ranges::any_of(groups_, &Group::is_full);
}

Steps Span::use(Database db, resp::Version version) {
  use_later(db, version);
  if (wanted_ != pending_kind_) co_await flush_all();
  pending_kind_ = wanted_;
}

const std::string& Span::refusal_at(Slot slot, uint32_t command_flags) {
  const Group& group = groups_[group_of(slot)];
  const bool is_writable = group.write_refusal.empty();
  return is_writable && (command_flags & commands::kDenyOom) != 0 ? group.memory_refusal : group.write_refusal;
}

}  // namespace guccho::runtime
