// Readers take the lists that the workers publish once a second, so they never wait for a worker.
#include "node/hotkeys/hot_keys.h"

#include <sys/resource.h>

#include <algorithm>
#include <chrono>
#include <ranges>

namespace guccho::hotkeys {
namespace {

HotKeys::Moment moment_at(UnixMillis time) {
  rusage usage{};
  ::getrusage(RUSAGE_SELF, &usage);
  const auto length = [](const timeval& t) { return std::chrono::seconds(t.tv_sec) + Micros(t.tv_usec); };
  return {time, length(usage.ru_utime), length(usage.ru_stime)};
}

}  // namespace

HotKeys::HotKeys(size_t workers) : published_(workers) {
  trackers_.reserve(workers);
  while (trackers_.size() < workers) trackers_.emplace_back(random_seed());
}

void HotKeys::publish(size_t worker, Rankings rankings) {
  const std::scoped_lock lock(mutex_);
  published_[worker].swap(rankings);
}

Rankings HotKeys::top(size_t most) const {
  Rankings all;
  for (const Rankings& of_worker : published_) {
    const std::scoped_lock lock(mutex_);
    for (const Measure measure : kMeasures) {
      for (const RankedKey& key : of_worker[measure] | std::views::take(most)) all[measure].push_back(key);
    }
  }
  for (const Measure measure : kMeasures) rank(all[measure], measure, most);
  return all;
}

void HotKeys::start_session(const SessionOptions& options, UnixMillis now) {
  session_ = SessionReport{.options = options, .is_active = true, .start = moment_at(now)};
  for (Tracker& tracker : trackers_) tracker.start_session(options, now);
}

void HotKeys::stop_session(UnixMillis now) {
  if (!session_) return;
  session_->is_active = false;
  session_->end = moment_at(now);
  for (Tracker& tracker : trackers_) tracker.stop_session();
}

void HotKeys::drop_session() {
  session_.reset();
  for (Tracker& tracker : trackers_) tracker.drop_session();
}

// Each tracker notices the end by itself.
bool HotKeys::continue_session(UnixMillis now) {
  if (!session_ || !session_->is_active) return false;
  const std::optional<Millis> duration = session_->options.duration;
  if (!duration || now < session_->start.time + *duration) return true;
  session_->is_active = false;
  session_->end = moment_at(session_->start.time + *duration);
  return false;
}

std::optional<HotKeys::SessionReport> HotKeys::report_session(UnixMillis now) {
  const bool is_active = continue_session(now);
  std::optional<SessionReport> report = session_;
  if (!report) return std::nullopt;
  if (is_active) report->end = moment_at(now);
  for (const Tracker& tracker : trackers_) tracker.session()->add_to(report->result);
  rank(report->result.by_cpu, kCpuMicros, SIZE_MAX);
  rank(report->result.by_net, kNetBytes, SIZE_MAX);
  return report;
}

}  // namespace guccho::hotkeys
