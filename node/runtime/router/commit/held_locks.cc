// How an attempt gets its first locks, and gives them up.
#include "node/runtime/router/commit/held_locks.h"

#include <algorithm>
#include <tuple>

#include "node/base/clock.h"
#include "node/resp/reply_reader.h"
#include "node/runtime/router/commit/step_calls.h"

namespace guccho::runtime {

using locks::Acquisition;

namespace {

constexpr uint32_t kMostDoublings = 4;

bool forbids_locks(const Call& refused) {
  if (refused.fault == Fault::kAsk || refused.fault == Fault::kOtherServer) return true;
  return refused.state == Call::State::kDone && (!refused.marked || refused.fault == Fault::kNoRights);
}

}  // namespace

// ---- owners ----

// A shard keeps its ID through a failover, so all coordinators lock in one order.
bool HeldLocks::find_owners() {
  if (span_.needs.wants_all) {
    for (const Slot slot : job_.worker.routes().shard_slots) span_.need(slot, {});
  }
  const auto& needs = span_.needs.slots;
  const bool writes =
      std::ranges::any_of(needs.values(), [](const auto& one) { return one.need != Part::Need::kRead; });
  owners.clear();
  for (const auto [slot, one] : needs) {
    Route route(slot);
    const cluster::NodeView* node = route.next_node(job_.view());
    if (node == nullptr || !node->is_guccho()) {
      obstacle_ = route.failure(job_.view());
      span_.setbacks.stalled_at = {slot};
      return false;
    }
    const auto found = std::ranges::find(owners, node->id, &Owner::node);
    Owner& owner = found != owners.end() ? *found : owners.emplace_back(std::vector<Slot>(), node->id, node->shard_id);
    owner.slots.push_back(slot);
    owner.bytes += one.stored_bytes;
    owner.need = std::max({owner.need, one.need, writes ? Part::Need::kKeep : Part::Need::kRead});
  }
  std::ranges::sort(owners, {}, [](const Owner& owner) { return std::tie(owner.shard, owner.node); });
  index_slots();
  copies.reset();
  if (!span_.needs.predicts) return true;
  copies.emplace(job_, span_.caller);
  for (const std::string& key : span_.needs.copied_keys) owners[index_of(key_slot(key))].to_copy.push_back(key);
  return true;
}

void HeldLocks::index_slots() {
  index_of_.replace(std::vector(span_.needs.slots.keys()), std::vector<size_t>(span_.needs.slots.size()));
  for (size_t i = 0; i < owners.size(); ++i) {
    for (const Slot slot : owners[i].slots) index_of_.at(slot) = i;
    for (const Slot slot : owners[i].further) index_of_.at(slot) = i;
  }
}

size_t HeldLocks::index_of(Slot slot) {
  const auto [found, is_new] = index_of_.try_emplace(slot, owners.size());
  if (is_new) owners.push_back({.slots = {slot}});
  return found->second;
}

bool HeldLocks::is_doubtful(const Owner& owner) const {
  const cluster::NodeView* node = job_.view().find(owner.node);
  return node == nullptr || !is_reachable(*node) || span_.setbacks.refusers.contains(owner.node) ||
         job_.upstreams.outages().is_stalled(owner.node);
}

// ---- messages ----

// The steps before the clock starts run no command, and tell the time 0.
commands::Part HeldLocks::part_for(const Owner& owner, Part::Step step, Part::Need need) const {
  return {.step = step,
          .need = need,
          .lock = owner.lock,
          .number = owner.steps,
          .coordinator = job_.view().self().id,
          .clock = clock_ == UnixMillis() ? clock_ : clock_ + owner.known.clock_skew};
}

void HeldLocks::ask_for_copies(const Owner& owner, Part& part, Message& message) {
  part.wants_copies = !owner.to_copy.empty();
  if (!part.wants_copies) return;
  std::vector<std::string_view> words{"EXISTS"};
  words.insert(words.end(), owner.to_copy.begin(), owner.to_copy.end());
  message.request += encode(words);
  ++message.commands;
}

// This node would judge the expiry of a copy by its own clock.
void HeldLocks::take_copies(Owner& owner, std::string_view reply) {
  if (copies) copies->take(owner.to_copy, owner.known.clock_skew == Millis(0) ? reply : std::string_view());
}

void HeldLocks::name_lock(Owner& owner) const {
  owner.lock = job_.jobs.random().below(INT64_MAX) + 1;
  job_.worker.node().locks.set_used(owner.lock, true);
}

// An owner that has a lock gets further slots. Any other request has a new ID, so that a late one and its unlock
// concern no other.
Call HeldLocks::call_about_lock(Owner& owner, Part::Step step, std::span<const Slot> slots) {
  const bool is_new = owner.lock == 0;
  if (is_new) {
    name_lock(owner);
    owner.asked_at = wall_now();
  }
  std::vector<std::string_view> words{"EXISTS"};
  for (const Slot slot : slots) words.push_back(name_in_slot(slot));
  Call call{.message = {.request = encode(words)},
            .route = Route(slots.front()),
            .alone = step != Part::Step::kTryLock,
            .node = owner.node};
  call.kind = {.purpose = extensions_ == 0 ? Purpose::kLocks : Purpose::kSteps,
               .db = copies ? span_.caller.db : Database()};
  Part part = part_for(owner, step, is_new ? owner.need : std::min(owner.need, Part::Need::kKeep));
  part.bytes = is_new ? owner.bytes : 0;
  part.number = is_new ? 0 : 1;
  if (span_.needs.wants_all) part.detail = Part::kWholePrimary;
  ask_for_copies(owner, part, call.message);
  call.message.open_with(part);
  return call;
}

void HeldLocks::take_grant(Owner& owner, const Call& call) {
  resp::Elements grant(call.reply);
  owner.known.lineage = static_cast<uint64_t>(resp::integer_of(grant.next()));
  const std::string_view write_refusal = resp::text_of(grant.next());
  const std::string_view memory_refusal = resp::text_of(grant.next());
  // As in Redis, a script's own writes do not stop it.
  if (owner.written_bytes == 0) {
    owner.write_refusal = write_refusal;
    owner.memory_refusal = memory_refusal;
  }
  const std::string_view copied = grant.next();
  // A lock keeps the skew of its first grant, so that its time stands still.
  if (const UnixMillis theirs{Millis(resp::integer_of(grant.next()))}; owner.asked_at != UnixMillis())
    owner.known.clock_skew = locks::skew_of(theirs, std::exchange(owner.asked_at, {}), wall_now());
  owner.covered_slots = resp::integer_of(grant.next());
  owner.known.permit = static_cast<uint64_t>(resp::integer_of(grant.next()));
  owner.known.answered_at = job_.upstreams.now();
  if (owner.need != Part::Need::kRead) span_.shared.owners[owner.node] = owner.known;
  take_copies(owner, copied);
}

// Each further attempt waits twice as long.
Job::Patience HeldLocks::step_patience(bool may_take_long) const {
  constexpr Millis kFirstPatience{1000};
  if (span_.kind == Span::Kind::kWatched) return {kLongestStep};
  return {kFirstPatience * (1 << std::min(span_.setbacks.silent_steps, kMostDoublings)),
          may_take_long ? kLongestStep : Millis(0)};
}

void HeldLocks::note_failure(const Call& call) {
  using enum Ending::Cause;
  if (call.state == Call::State::kUnknown) {
    job_.upstreams.outages().set_stalled(call.node, true);
    span_.setbacks.silent_steps += ending_.is_good() ? 1 : 0;
  }
  if (call.fault == Fault::kReplyTooLarge) return ending_.fail(kLimit, kNoRoomAtCoordinator);
  const std::string error(without_abort(job_.failure(call)));
  if (call.state != Call::State::kDone || call.keys_apart() || call.fault == Fault::kLockEnded)
    return ending_.repeat(call.fault == Fault::kLockBusy ? kConflict : kLockLost, error);
  ending_.fail(call.fault == Fault::kJournalFull ? kLimit : kRefused, error);
}

void HeldLocks::forget(Owner& owner) const {
  if (owner.lock != 0) job_.worker.node().locks.set_used(std::exchange(owner.lock, 0), false);
}

void HeldLocks::unlock(Owner& owner) {
  if (owner.lock == 0) return;
  std::vector<Call> calls;
  calls.push_back(step_at_owner(owner.slots.front(), part_for(owner, Part::Step::kUnlock, Part::Need::kRead)));
  span_.shared.finishes.send(job_.jobs, std::move(calls));
  forget(owner);
}

// ---- the first locks ----

Acquisition::Answer HeldLocks::take_answer(Owner& owner, const Call& call, bool has_waited) {
  const bool is_busy = call.fault == Fault::kLockBusy;
  const bool is_paused = call.fault == Fault::kPaused;
  const bool is_silent = call.state == Call::State::kUnknown;
  const bool is_answered = call.ok() || is_busy;
  is_answered ? void(span_.setbacks.refusers.erase(call.node)) : void(span_.setbacks.refusers.insert(call.node));
  if (is_answered || is_paused || (!has_waited && is_silent))
    job_.upstreams.outages().set_stalled(call.node, !is_answered);
  if (call.ok()) return take_grant(owner, call), Acquisition::Answer::kGranted;
  if (!is_silent) forget(owner);
  const bool has_lost_place = has_waited && is_silent;
  span_.setbacks.lost_places += has_lost_place ? 1 : 0;
  if (!is_busy) span_.setbacks.stalled_at = owner.slots;
  if (is_paused || is_busy || has_lost_place) job_.renew_deadline();
  const std::string_view error = resp::text_of(call.reply);
  obstacle_ =
      is_refusal(call.fault) && !is_redirection(call.fault) ? std::string(error) : call.route.failure(job_.view());
  if (has_lost_place) obstacle_ = commands::kLockBusy;
  if (span_.has_fallback && forbids_locks(call)) ending_.fail(Ending::Cause::kCannotLock, error);
  if (call.state == Call::State::kDone && !call.keys_apart())
    ending_.fail(Ending::Cause::kRefused, without_abort(error));
  return is_busy ? Acquisition::Answer::kBusy : Acquisition::Answer::kNotNow;
}

Steps HeldLocks::ask_for_locks(std::span<Owner> asked, Acquisition::Step step, Answers& answers) {
  const bool waits = step.kind == Acquisition::Step::Kind::kWait;
  std::vector<Call> calls;
  calls.reserve(asked.size());
  for (Owner& owner : asked)
    calls.push_back(call_about_lock(owner, waits ? Part::Step::kLock : Part::Step::kTryLock, owner.slots));
  Millis patience = step.patience.value_or(job_.time_left());
  // A wait that times out loses its place in the queue, so the next one is longer.
  if (waits)
    patience = span_.longest_wait.value_or(patience * (1 << std::min(span_.setbacks.lost_places, kMostDoublings)));
  co_await job_.at_nodes(calls, patience);
  answers.clear();
  for (size_t i = 0; i < calls.size(); ++i) answers.push_back(take_answer(asked[i], calls[i], waits));
}

// The attempt holds no lock meanwhile, so a sick owner delays no client of the healthy ones.
Steps HeldLocks::probe_doubtful_owners(uint32_t pauses, bool& all_answer) {
  Answers answers;
  for (Owner& owner : owners) {
    if (!all_answer || owners.size() == 1 || !is_doubtful(owner)) continue;
    if (span_.kind == Span::Kind::kJoined) co_return void(all_answer = false);
    span_.setbacks.stalled_at = owner.slots;
    co_await ask_for_locks({&owner, 1}, Acquisition(1, pauses).step(), answers);
    unlock(owner);
    all_answer = answers.front() != Acquisition::Answer::kNotNow;
  }
}

// Those slots become further ones. Returns how many owners have an awaited slot, and puts them first.
size_t HeldLocks::set_unawaited_aside() {
  const auto is_awaited = [this](Slot slot) { return std::ranges::binary_search(*span_.awaited, slot); };
  for (Owner& owner : owners) {
    std::ranges::remove_copy_if(owner.slots, std::back_inserter(owner.further), is_awaited);
    std::erase_if(owner.slots, std::not_fn(is_awaited));
  }
  const auto others = std::ranges::stable_partition(owners, [](const Owner& owner) { return !owner.slots.empty(); });
  index_slots();
  return owners.size() - others.size();
}

Steps HeldLocks::lock_in_order(uint32_t pauses, bool& is_held) {
  using enum Acquisition::Step::Kind;
  Answers answers;
  const auto first = std::span(owners).first(span_.awaited ? set_unawaited_aside() : owners.size());
  Acquisition course(first.size(), pauses);
  if (pauses == 0 && !span_.end_turn && !first.empty() && span_.shared.owners.skips_try(index_of_.size()))
    course.advance(std::array{Acquisition::Answer::kBusy});
  for (; ending_.is_good() && !first.empty() && course.step().kind != kHeld; course.advance(answers)) {
    const Acquisition::Step step = course.step();
    if (step.kind == kPause) co_return;
    const std::span<Owner> rest = first.subspan(step.keeps);
    for (Owner& owner : rest) unlock(owner);
    if (step.kind == kWait) {
      job_.worker.stats().router_lock_conflicts.add();
      span_.setbacks.stalled_at = rest.front().slots;
      if (span_.end_turn) span_.end_turn();
    }
    co_await ask_for_locks(step.kind == kTry ? rest : rest.first(1), step, answers);
    if (step.kind == kTry)
      span_.shared.owners.note_try(index_of_.size(), std::ranges::contains(answers, Acquisition::Answer::kBusy));
  }
  if (ending_.is_good() && span_.awaited) co_await lock_further(false);
  if (first.empty()) span_.shared.owners.note_try(index_of_.size(), ending_.is_for(Ending::Cause::kConflict));
  is_held = ending_.is_good() && covers_wanted_slots();
  if (ending_.is_good() && !is_held) obstacle_ = kSlotsUncovered;
}

// This node may not know of a new primary yet. No slot leaves a locked primary, so the owners' counts show that.
bool HeldLocks::covers_wanted_slots() {
  covered_slots_ = 0;
  for (const Owner& owner : owners) covered_slots_ += owner.covered_slots;
  return !span_.needs.wants_all || holds_all();
}

// The time is read now, so it is later than each expiry that an owner has carried out.
void HeldLocks::start_clock() {
  clock_ = wall_now();
  span_.setbacks.stalled_at.clear();
  if (copies) copies->set_time(clock_);
  for (Owner& owner : owners) owner.to_copy.clear();
}

Steps HeldLocks::acquire() {
  using enum Ending::Cause;
  const auto is_given_up = [this](Slot slot) { return job_.upstreams.is_given_up(slot); };
  for (uint32_t pauses = 0; ending_.is_good(); ++pauses) {
    if (job_.worker.routes().has_other_server)
      co_return ending_.fail(span_.has_fallback ? kCannotLock : kRefused, commands::kOtherServer);
    bool may_begin = find_owners();
    bool is_held = false;
    if (may_begin) co_await probe_doubtful_owners(pauses, may_begin);
    if (may_begin) co_await lock_in_order(pauses, is_held);
    if (is_held) co_return start_clock();
    for (Owner& owner : owners) unlock(owner);
    if (span_.end_turn) span_.end_turn();
    if (span_.kind == Span::Kind::kJoined) co_return ending_.fail(kConflict, obstacle_);
    if (pauses == 0) job_.worker.stats().router_waits.add();
    if (ending_.is_good() &&
        (job_.is_overdue() || job_.is_abandoned() || std::ranges::any_of(span_.needs.slots.keys(), is_given_up))) {
      job_.worker.stats().router_timeouts.add();
      ending_.fail(kTimeout, obstacle_);
    }
    if (ending_.is_good()) co_await job_.sleep();
  }
}

bool HeldLocks::name_locks() {
  if (job_.worker.routes().has_other_server || !find_owners()) return false;
  for (Owner& owner : owners) {
    owner.known = span_.shared.owners[owner.node];
    if (owner.known.permit == 0 || owner.need == Part::Need::kRead || is_doubtful(owner)) return false;
  }
  for (Owner& owner : owners) name_lock(owner);
  start_clock();
  return true;
}

}  // namespace guccho::runtime
