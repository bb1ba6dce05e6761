// A pruning that has failed, or has spared a chain, is repeated.
#include "operator/transfer/archive/pruner.h"

#include <fmt/format.h>

#include "node/base/clock.h"
#include "operator/transfer/archive/leadership.h"
#include "operator/transfer/backups/chain_tips.h"

namespace guccho::transfer {

void Pruner::request(const Retention& retention, Millis delay) {
  if (retention.keep == 0 && retention.keep_for == Millis(0)) return;
  retention_ = retention;
  due_ = std::min(due_.value_or(Instant::max()), monotonic_now() + delay);
  pause_ = Millis(0);
}

std::optional<Windows> Pruner::poll() {
  if (running_.valid() && running_.wait_for(Millis(0)) != std::future_status::ready) return std::nullopt;
  const Outcome last = running_.valid() ? running_.get() : Outcome();
  if (last.has_more_to_do && !due_) {
    pause_ = std::clamp<Millis>(2 * pause_, std::chrono::seconds(70), std::chrono::hours(1));
    due_ = monotonic_now() + pause_;
  }
  if (due_ && *due_ <= monotonic_now()) {
    due_.reset();
    running_ = std::async(std::launch::async, &Pruner::prune_once, this, retention_);
  }
  return last.windows;
}

std::optional<Windows> Pruner::wait() {
  std::optional<Windows> windows = poll();
  while (running_.valid()) {
    running_.wait();
    if (std::optional<Windows> later = poll()) windows = std::move(later);
  }
  return windows;
}

Pruner::Outcome Pruner::prune_once(const Retention& retention) {
  Progress unseen([this](const std::string& line) { run_.progress.say(line); });
  const Result<Pruned> pruned = prune(store_, {retention}, wall_now(), {run_.stop, unseen, run_.patience});
  if (!pruned) {
    if (!run_.stop.stop_requested()) unseen.say("pruning failed: " + pruned.error().text);
    return {.has_more_to_do = true};
  }
  for (const std::string& id : pruned->removed) unseen.say("removed " + store_.path_of(id));
  for (const auto& [id, reason] : pruned->held) unseen.say(fmt::format("held {}: {}", store_.path_of(id), reason));
  Outcome out{.has_more_to_do = !pruned->spared.empty()};
  if (pruned->removed.empty()) return out;
  if (const Result<Catalog> catalog = read_catalog_with_chains(store_))
    out.windows = windows_of_series(*catalog, retention.cluster, retention.series);
  return out;
}

}  // namespace guccho::transfer
