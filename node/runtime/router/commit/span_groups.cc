// Who leads a group, and what its end means for each member.
#include "node/runtime/router/commit/span_groups.h"

#include <algorithm>

#include "node/base/clock.h"

namespace guccho::runtime {

namespace {

constexpr size_t kMostSharedSlots = 32;
// A group takes no further member beyond these.
constexpr size_t kMostMembers = 64;
constexpr uint64_t kMostGroupBytes = uint64_t{256} << 10;
constexpr Millis kLongestGroup{5};
// On a slow machine the locks take longer than that, so a group may run for as long as it has waited, up to this.
constexpr Millis kLongestSlowGroup{250};

}  // namespace

// Those who arrive meanwhile wait for the next group, since the span's clock is older than they are.
Steps SpanGroups::run_members(Span& span, const Queue& queue, Instant asked) {
  for (Waiter* member : queue) member->state = Waiter::State::kWaits;
  const size_t count = std::min(queue.size(), kMostMembers);
  const Instant now = monotonic_now();
  const Instant end = now + std::clamp(std::chrono::floor<Millis>(now - asked), kLongestGroup, kLongestSlowGroup);
  for (size_t i = 0; i < std::min(count, queue.size()); ++i) {
    queue[i]->state = Waiter::State::kTaken;
    span.use_later(span.caller.db, span.caller.resp);
    co_await queue[i]->body(span);
    const bool is_heavy =
        std::ranges::any_of(span.groups_, [](const Span::Group& g) { return g.written_bytes > kMostGroupBytes; });
    if (!span.is_good() || is_heavy || monotonic_now() >= end) break;
  }
}

void SpanGroups::end_members(const Span& span, Queue& queue) {
  using enum Span::Cause;
  queue.front()->state = Waiter::State::kTaken;
  const auto taken = std::ranges::count(queue, Waiter::State::kTaken, &Waiter::state);
  for (auto left = taken; left > 0; --left, queue.pop_front()) {
    Waiter& member = *queue.front();
    // A script that was killed or ran too long is the last one that began.
    const bool is_at_fault = taken == 1 || (left == 1 && (span.cause_ == kKilled || span.cause_ == kLimit));
    member.state =
        span.is_good() || span.cause_ == kUncertain || is_at_fault ? Waiter::State::kDone : Waiter::State::kAlone;
    if (&member.span == &span) continue;
    span.is_good() ? span.count_attempt() : member.span.give_up(span.cause_, span.failure_);
    for (const uint32_t node : span.wrote_at_) member.span.job.note_write_at(node);
    span.job.jobs.wake(member.span.job.id());
  }
  for (Waiter* waiter : queue) {
    if (span.is_good()) waiter->span.job.renew_deadline();
  }
  if (!queue.empty()) span.job.jobs.wake(queue.front()->span.job.id());
}

// A conflict at the owners costs a round trip for each of them. So a group first waits here for earlier groups that
// share a slot with it. That wait is short, since they may be waiting for a shard that is down.
Steps SpanGroups::lead(Span& span, const Key& key, Queue& queue) {
  Job& job = span.job;
  const auto& needs = std::get<0>(key);
  const auto is_first = [&](const auto& need) { return leaders_[need.first.value].front() == job.id(); };
  for (const auto& [slot, need] : needs) leaders_[slot.value].push_back(job.id());
  const Instant end = monotonic_now() + kLongestGroup;
  while (!std::ranges::all_of(needs, is_first) && monotonic_now() < end) co_await job.sleep();
  const Span::Body all = [&queue, asked = monotonic_now()](Span& shared) { return run_members(shared, queue, asked); };
  co_await span.run(all);
  end_members(span, queue);
  for (const auto& [slot, need] : needs) {
    std::vector<uint64_t>& jobs = leaders_[slot.value];
    std::erase(jobs, job.id());
    jobs.empty() ? void(leaders_.erase(slot.value)) : job.jobs.wake(jobs.front());
  }
}

Steps SpanGroups::run(Span& span, const Span::Body& body) {
  Job& job = span.job;
  if (span.needs_.size() > kMostSharedSlots || job.routed_for.id != 0) co_return co_await span.run(body);
  const auto place = queues_.try_emplace({span.needs_, span.caller.db, span.caller.resp, span.caller.user.get()}).first;
  Queue& queue = place->second;
  Waiter self{span, body};
  queue.push_back(&self);
  span.reset();
  job.outlives_client = true;
  while (self.state == Waiter::State::kTaken || (self.state == Waiter::State::kWaits && queue.front() != &self)) {
    co_await job.sleep();
    if (self.state != Waiter::State::kWaits || queue.front() == &self || !job.is_overdue()) continue;
    std::erase(queue, &self);
    self.state = Waiter::State::kAlone;
  }
  if (self.state == Waiter::State::kWaits) {
    co_await lead(span, place->first, queue);
    if (queue.empty()) queues_.erase(place);
  }
  if (self.state == Waiter::State::kAlone) co_await span.run(body);
  job.outlives_client = false;
}

}  // namespace guccho::runtime
