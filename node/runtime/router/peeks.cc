// The job of a peek, and its waiters.
#include "node/runtime/router/peeks.h"

#include "node/runtime/router/router.h"
#include "node/runtime/router/span_commands.h"

namespace guccho::runtime {

Peeks::Wait::Wait(Job& job, std::vector<Peek> peeks) : job_(job), peeks_(std::move(peeks)) {
  Peeks& all = job.router.peeks();
  for (const Peek& peek : peeks_) {
    const auto [entry, is_new] = all.waiters_.try_emplace(peek);
    entry->second[job.id()] = this;
    if (is_new) all.of_job_.emplace(job.router.jobs().start(keep_peeking, nullptr, 0).id(), peek);
  }
}

void Peeks::Wait::leave() {
  for (const Peek& peek : std::exchange(peeks_, {})) job_.router.peeks().waiters_[peek].erase(job_.id());
}

// After an error the keys may have other owners. A stream's group may be gone, which no peek shows.
Steps Peeks::keep_peeking(Job& job) {
  Peeks& all = job.router.peeks();
  const Peek peek = std::move(all.of_job_.extract(job.id()).mapped());
  std::map<uint64_t, Wait*>& waiters = all.waiters_[peek];
  while (!waiters.empty()) {
    Call call{.message = {.request = peek.request}, .route = Route(peek.slot), .alone = true};
    call.kind = {.purpose = Purpose::kPeeks, .db = peek.db};
    job.renew_deadline();
    co_await job.at_owner(call);
    if (!call.ok()) co_await job.sleep();
    const bool is_idle = call.ok() && is_null_reply(call.reply);
    const bool wakes_all =
        !call.ok() || (is_idle && commands::resolve(decode(peek.request))->spanning == commands::Spanning::kStreams);
    for (bool wakes = wakes_all || !is_idle; wakes && !waiters.empty(); wakes = wakes_all) {
      Wait& first = *waiters.begin()->second;
      first.leave();
      job.router.jobs().wake(first.job_.id());
    }
  }
  all.waiters_.erase(peek);
}

}  // namespace guccho::runtime
