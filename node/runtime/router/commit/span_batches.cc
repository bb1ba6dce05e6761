// Chooses the leader of a batch, and limits its wait for members.
#include "node/runtime/router/commit/span_batches.h"

#include <algorithm>

namespace guccho::runtime {

SpanBatches::Key SpanBatches::key_of(const Span& span) {
  std::vector<cluster::NodeIndex> owners;
  for (const auto& [slot, need] : span.needs_) {
    const cluster::NodeIndex owner = span.job.view().slots->owner[slot.value];
    if (std::ranges::count(owners, owner) == 0) owners.push_back(owner);
  }
  return {std::move(owners), span.caller.db, span.caller.resp, span.caller.user.get()};
}

Steps SpanBatches::run_alone(Span& span, const Span::Body& body) {
  return span.is_shortcut ? span.run(body) : groups_.run(span, body);
}

Steps SpanBatches::run_bodies(Span& shared, const Batch& batch) {
  for (const Member* member : batch.members) {
    shared.use_later(shared.caller.db, shared.caller.resp);
    if (shared.is_good()) co_await member->body(shared);
  }
}

Steps SpanBatches::run_together(const Batch& batch) {
  Span& leader = batch.members.front()->span;
  Span shared(leader.job, leader.fibers);
  shared.is_shortcut = true;
  for (const Member* member : batch.members) {
    for (const auto& [slot, need] : member->span.needs_) shared.need(slot, commands::flags_of(need));
    for (const auto& [slot, bytes] : member->span.stored_bytes_) shared.stored_bytes_[slot] += bytes;
  }
  const Span::Body all = [&batch](Span& span) { return run_bodies(span, batch); };
  co_await shared.run(all);
  for (Member* member : batch.members) {
    member->state = shared.is_good() || shared.is_uncertain() ? Member::State::kDone : Member::State::kAlone;
    if (shared.is_uncertain()) member->span.give_up(shared.cause_, shared.failure_);
    if (&member->span == &leader) continue;
    if (shared.is_good()) shared.count_attempt();
    for (const uint32_t node : shared.wrote_at_) member->span.job.note_write_at(node);
    leader.job.jobs.wake(member->span.job.id());
  }
}

// Transactions of the same turn join. While a batch of the line commits, those of later turns do too.
Steps SpanBatches::lead(Line& line, Batch& batch) {
  constexpr Millis kLongestCommit{5};
  Member& self = *batch.members.front();
  Job& job = self.span.job;
  if (line.open != nullptr) job.jobs.wake(line.open->members.front()->span.job.id());  // it is full
  line.open = &batch;
  const bool follows_commit = line.running != 0 && job.upstreams.now() - line.last_start < kLongestCommit;
  Job::Suspension wait = follows_commit ? job.sleep() : job.let_others_run();
  co_await wait;
  if (line.open == &batch) line.open = nullptr;
  ++line.running;
  line.last_start = job.upstreams.now();
  if (batch.members.size() == 1) {
    co_await run_alone(self.span, self.body);
    self.state = Member::State::kDone;
  } else {
    co_await run_together(batch);
  }
  --line.running;
  if (line.open != nullptr) job.jobs.wake(line.open->members.front()->span.job.id());
}

Steps SpanBatches::run(Span& span, const Span::Body& body) {
  Job& job = span.job;
  uint64_t bytes = 0;
  for (const auto& [slot, stored] : span.stored_bytes_) bytes += stored;
  const size_t slots = span.needs_.size();
  if (slots > kMaxSlots / 2 || bytes > kMaxBytes / 2 || job.routed_for.id != 0)
    co_return co_await run_alone(span, body);
  const auto place = lines_.try_emplace(key_of(span)).first;
  Line& line = place->second;
  Member self{span, body};
  span.reset();
  job.outlives_client = true;
  if (Batch* open = line.open;
      open != nullptr && open->slots + slots <= kMaxSlots && open->bytes + bytes <= kMaxBytes) {
    open->members.push_back(&self);
    open->slots += slots;
    open->bytes += bytes;
    while (self.state == Member::State::kWaits) co_await job.sleep();
  } else {
    Batch batch{{&self}, slots, bytes};
    ++line.leaders;
    co_await lead(line, batch);
    if (--line.leaders == 0) lines_.erase(place);
  }
  if (self.state == Member::State::kAlone) co_await run_alone(span, body);
  job.outlives_client = false;
}

}  // namespace guccho::runtime
