// Describes spans to the scheduler, and tells each member how its batch has ended.
#include "node/runtime/router/commit/span_scheduler.h"

#include <algorithm>

#include "node/base/clock.h"

namespace guccho::runtime {

using locks::Scheduler;

namespace {

Scheduler::Member member_of(const Span& span, Scheduler::Sharing sharing) {
  constexpr size_t kMostSameSlots = 32;  // Member::needs has two bits for each
  const commands::Caller& caller = span.caller;
  Scheduler::Member member{.session = {reinterpret_cast<uintptr_t>(caller.user.get()),
                                       (uint64_t{caller.db.value} << 8) | std::to_underlying(caller.resp)},
                           .slots = span.needs.slots.keys()};
  for (const auto [slot, one] : span.needs.slots) {
    const cluster::NodeIndex owner = span.job.view().slots->owner[slot.value];
    if (!std::ranges::contains(member.owners, owner)) member.owners.push_back(owner);
    member.needs = std::rotl(member.needs, 2) ^ std::to_underlying(one.need);
    member.bytes += one.stored_bytes;
  }
  std::ranges::sort(member.owners);
  const bool is_small = member.slots.size() <= Scheduler::kMostSlots / 2 && member.bytes <= Scheduler::kMostBytes / 2;
  member.sharing = is_small ? sharing : std::min(sharing, Scheduler::Sharing::kSameSlots);
  // The steps of a client that tracks keys carry its ID.
  if ((member.sharing == Scheduler::Sharing::kSameSlots && member.slots.size() > kMostSameSlots) ||
      span.job.routed_for.id != 0 || span.needs.wants_all) {
    member.sharing = Scheduler::Sharing::kNever;
  }
  return member;
}

}  // namespace

Span SpanScheduler::joined_span(const Scheduler::Batch& batch) const {
  Span joined = *members_.at(batch.members.front()).span;
  for (const Ticket ticket : std::span(batch.members).subspan(1)) {
    const Span& member = *members_.at(ticket).span;
    for (const auto [slot, one] : member.needs.slots) joined.need(slot, one);
    joined.kind = std::max(joined.kind, member.kind);
    if (member.longest_wait) joined.longest_wait = member.longest_wait;
  }
  if (batch.common.size() == batch.slots.size()) return joined;
  joined.kind = Span::Kind::kJoined;
  batch.is_of_split ? void(joined.awaited = batch.common) : void(joined.longest_wait = Scheduler::kBriefWait);
  return joined;
}

// Later arrivals wait for the next batch, since the attempt's clock is older than they are.
Steps SpanScheduler::run_members(Attempt& attempt, const Scheduler::Batch& batch, Instant started, Progress& progress) {
  constexpr uint64_t kMostWrittenBytes = uint64_t{256} << 10;
  if (attempt.has_locks()) core_.take_latecomers(batch.members.front());
  // On a slow machine the locks take long, so a batch may run for as long as it has waited for them.
  const Instant now = monotonic_now();
  const Instant end = now + std::clamp(std::chrono::floor<Millis>(now - started), Millis(5), Millis(250));
  progress = {};
  do {
    const Member& member = members_.at(batch.members[progress.taken++]);
    attempt.begin_member(*member.span);
    co_await (*member.body)(attempt);
    progress.ended_in_body = !attempt.is_good();
  } while (attempt.is_good() && progress.taken < batch.members.size() && attempt.written_bytes() < kMostWrittenBytes &&
           monotonic_now() < end);
}

void SpanScheduler::end_member(Ticket ticket, const Span& ran) {
  Span& span = *members_.extract(ticket).mapped().span;
  if (&span != &ran) span.ending = ran.ending;
  if (&span.job != &ran.job) span.note_writes();
  span.job.jobs.wake(span.job.id());
}

Steps SpanScheduler::lead(Ticket leader, Sharing sharing) {
  using enum Ending::Cause;
  Job& job = members_.at(leader).span->job;
  if (sharing == Sharing::kAnySlots) co_await job.let_others_run();  // those of the same turn join
  while (!core_.is_due(leader, job.upstreams.now())) co_await job.sleep();
  const Instant started = job.upstreams.now();
  const Scheduler::Batch& batch = core_.start(leader, started);
  std::optional<Span> joined;
  Span& span = batch.members.size() > 1 ? joined.emplace(joined_span(batch)) : *members_.at(leader).span;
  members_.at(leader).running = &span;
  job.renew_deadline(batch.since);
  Progress progress;
  const Span::Body all = [&](Attempt& attempt) { return run_members(attempt, batch, started, progress); };
  co_await span.run(all);
  job.outlives_client = true;
  members_.at(leader).running = nullptr;

  const Ending& ending = span.ending;
  std::vector<Ticket> done = batch.members;
  done.resize(std::max<size_t>(progress.taken, 1));
  const bool splits = !ending.is_good() && ending.cause != kUncertain && (joined || done.size() > 1);
  // Each member finds its own error, but a script that was killed or ran too long has had its run.
  const bool has_culprit =
      progress.ended_in_body && (ending.is_for(kKilled) || ending.is_for(kLimit)) && span.kind != Span::Kind::kJoined;
  if (splits) done.erase(done.begin(), done.end() - (has_culprit ? 1 : 0));
  Scheduler::End end{.done = done, .has_committed = ending.is_good(), .splits = splits};
  if (ending.is_for(kTimeout)) end.overdue = job.upstreams.now() - job.worker.config().router_max_wait;
  core_.end(leader, end, job.upstreams.now());
  for (const Ticket ticket : done) end_member(ticket, span);
  wake_leaders();
}

Steps SpanScheduler::run(Span& span, const Span::Body& body, Sharing sharing) {
  // Others may wait for its reserved key, so it must not wait for them.
  if (span.end_turn) co_return co_await span.run(body);
  span.job.outlives_client = true;
  const Ticket ticket = core_.arrive(member_of(span, sharing), span.job.upstreams.now());
  members_.emplace(ticket, Member{&span, &body});
  wake_leaders();
  while (members_.contains(ticket)) {
    if (core_.leads(ticket)) co_await lead(ticket, sharing);
    if (members_.contains(ticket) && !core_.leads(ticket)) co_await span.job.await_wake();
  }
  span.job.outlives_client = false;
}

void SpanScheduler::wake_leaders() {
  for (const Ticket leader : core_.take_woken()) {
    Job& job = members_.at(leader).span->job;
    job.jobs.wake(job.id());
  }
}

void SpanScheduler::step(Instant now) {
  for (const Ticket leader : core_.slow_batches(now)) {
    const Span& span = *members_.at(leader).running;
    core_.stall(leader, span.setbacks.stalled_at.empty() ? span.needs.slots.keys() : span.setbacks.stalled_at);
  }
  wake_leaders();
}

}  // namespace guccho::runtime
