// The threads of the reconcile loop.
#include "operator/engine/engine.h"

#include <algorithm>
#include <system_error>

#include "node/base/log.h"

namespace guccho::ops {
namespace {

constexpr Millis kNothingToDo{60'000};

}  // namespace

void Engine::wake(const ObjectKey& key) {
  {
    const std::lock_guard lock(mutex_);
    queue_.add(key, parts_.clock.now());
    ++changes_;
  }
  changed_.notify_one();
}

void Engine::run(int threads, std::stop_token stop) {
  const auto subscription = parts_.resources.watch([this](const ObjectKey& key) { wake(key); });
  std::list<Round> last_rounds;
  {
    std::unique_lock lock(mutex_);
    while (!stop.stop_requested()) {
      const Instant next = start_rounds(threads, stop);
      // Every change of the queue ends the wait, since it may have made the next time an earlier one; so does a stop.
      const uint64_t seen = changes_;
      changed_.wait_for(lock, stop, next - parts_.clock.now(), [&] { return changes_ != seen; });
    }
    last_rounds.swap(rounds_);
  }
  last_rounds.clear();  // waits for them
  reconciler_.flush();
}

Instant Engine::start_rounds(int threads, const std::stop_token& stop) {
  rounds_.remove_if([](const Round& round) { return round.ended; });
  const Instant now = parts_.clock.now();
  while (rounds_.size() < kMostRounds) {
    const auto counted = std::ranges::find_if(rounds_, [&](const Round& r) { return now - r.begun < kSlowRound; });
    if (std::distance(counted, rounds_.end()) >= threads) return counted->begun + kSlowRound;
    const auto key = queue_.take(now);
    if (!key) return queue_.next_time().value_or(now + kNothingToDo);
    Round& round = rounds_.emplace_back();
    round.begun = now;
    round.woken = queue_.was_added(*key);
    try {
      round.thread = std::jthread([this, key, &round, stop] { work(*key, round, stop); });
    } catch (const std::system_error& error) {
      log::warning("{}: no thread for its round: {}", key->str(), error.what());
      rounds_.pop_back();
      queue_.failed(*key, now);
    }
  }
  return now + kNothingToDo;
}

void Engine::work(const ObjectKey& key, Round& round, const std::stop_token& stop) {
  Outcome outcome = round.woken ? reconciler_.reconcile(key, stop) : reconciler_.look_again(key, stop);
  outcome.duration = std::chrono::duration_cast<Millis>(parts_.clock.now() - round.begun);
  if (observer_) observer_(key, outcome);
  {
    const std::lock_guard lock(mutex_);
    const Instant end = parts_.clock.now();
    const auto again = outcome.again ? std::optional<Instant>(end + *outcome.again) : std::nullopt;
    if (outcome.failed) {
      queue_.failed(key, end, again);
    } else {
      queue_.done(key, again, end);
    }
    round.ended = true;
    ++changes_;
  }
  changed_.notify_one();
}

}  // namespace guccho::ops
