// The job of a peek, and its waiters.
#include "node/runtime/router/transactions/peeks.h"

#include "node/resp/reply_reader.h"
#include "node/runtime/router/transactions/span_commands.h"

namespace guccho::runtime {

Peeks::Wait::Wait(Peeks& all, Job& job, std::vector<Peek> peeks) : all_(all), job_(job), peeks_(std::move(peeks)) {
  for (const Peek& peek : peeks_) {
    const auto [entry, is_new] = all.waiters_.try_emplace(peek);
    entry->second[job.id()] = this;
    if (is_new) job.jobs.start([&](Job& own) { return all.keep_peeking(own, peek); }, nullptr, 0);
  }
}

// If a job ends within its turn, the peek notices that at the next tick.
Peeks::Wait::~Wait() {
  leave();
  all_.in_turn_.erase(turn_from_);
}

void Peeks::Wait::leave() {
  for (const Peek& peek : std::exchange(peeks_, {})) all_.waiters_[peek].erase(job_.id());
}

void Peeks::Wait::end_turn() {
  const uint64_t peek = std::exchange(turn_from_, 0);
  if (all_.in_turn_.erase(peek) != 0) job_.jobs.wake(peek);
}

Steps Peeks::give_turn(Job& job, Wait& first, std::string_view key) {
  first.leave();
  first.reserved_key_ = key;
  first.turn_from_ = job.id();
  in_turn_.insert(job.id());
  job.jobs.wake(first.job_.id());
  while (in_turn_.contains(job.id())) co_await job.sleep();
}

// After an error the keys may have other owners. A stream's group may be gone, which XREAD does not show.
void Peeks::wake(Job& job, Waiters& waiters, const Peek& peek, const Call& call) {
  const bool is_idle = call.ok() && is_null_reply(call.reply);
  const bool wakes_all = !call.ok() || (is_idle && peek.farewell.empty() && peek.is_of_streams);
  for (bool wakes = wakes_all || !is_idle; wakes && !waiters.empty(); wakes = wakes_all) {
    Wait& first = *waiters.begin()->second;
    first.leave();
    job.jobs.wake(first.job_.id());
  }
}

Steps Peeks::keep_peeking(Job& job, Peek peek) {
  Waiters& waiters = waiters_[peek];
  std::unique_ptr<Lease> lease;
  bool has_reserved = false;
  while (!waiters.empty() || has_reserved) {
    const uint64_t first = waiters.empty() ? 0 : waiters.begin()->first;
    const bool stands_in_line = first != 0 && !peek.farewell.empty();
    Call call{.message = {.request = first != 0 ? peek.request : peek.farewell},
              .route = Route(peek.slot),
              .alone = true,
              .lease = std::move(lease)};
    call.kind = {.purpose = Purpose::kPeeks, .db = peek.db};
    if (stands_in_line) call.message.client = waiters.begin()->second->job_.place_in_line();
    job.renew_deadline();
    co_await job.at_owner(call);
    lease = std::move(call.lease);
    has_reserved = stands_in_line && call.ok();
    // The place in line was that job's. Another job needs a peek of its own.
    if (has_reserved && !is_null_reply(call.reply) && !waiters.empty() && waiters.begin()->first == first)
      co_await give_turn(job, *waiters[first], resp::text_of(call.reply));
    if (has_reserved || first == 0) continue;
    if (!call.ok()) co_await job.sleep();
    wake(job, waiters, peek, call);
  }
  waiters_.erase(peek);
}

}  // namespace guccho::runtime
