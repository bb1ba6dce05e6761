// The further sample of a scope is one more block behind the tail.
#include "node/types/series/view.h"

#include <cmath>
#include <ranges>

namespace guccho::series {

View::View(const Series& series, const Scope& scope) : samples_(series.samples()), scope_(scope) {
  scope_.from = std::max(scope.from, series.horizon());
  if (scope.filter != nullptr && scope.filter->passes_all()) scope_.filter = nullptr;
  if (scope.filter != nullptr && !scope.filter->times.empty()) {
    scope_.from = std::max(scope_.from, scope.filter->times.front());
    scope_.to = std::min(scope_.to, scope.filter->times.back());
  }
  if (scope.latest && !samples_.empty() && scope.latest->time <= samples_.last().time) scope_.latest.reset();
  first_block_ = block_from(scope_.from);
  last_block_ = block_from(scope_.to);
}

size_t View::block_from(Time time) const {
  if (!run_.empty() && run_.front().time <= time && time <= run_.back().time) return loaded_;
  return scope_.latest && time >= scope_.latest->time ? samples_.chunks().size() + 1 : samples_.block_from(time);
}

Run View::load(size_t block) {
  if (std::exchange(loaded_, block) == block) return run_;
  run_ = block > samples_.chunks().size() ? Run(&*scope_.latest, 1) : samples_.block(block, buffer_);
  run_ = part_between(run_, scope_.from, scope_.to);
  if (scope_.filter == nullptr) return run_;
  size_t count = 0;
  for (const Sample sample : run_) {
    if (scope_.filter->passes(sample)) buffer_[count++] = sample;
  }
  return run_ = {buffer_.data(), count};
}

Run View::run_from(Time time) {
  for (size_t block = std::max(block_from(time), first_block_); block <= last_block_; ++block) {
    if (const Run run = part_between(load(block), time, kLatestTime); !run.empty()) return run;
  }
  return {};
}

Run View::run_until(Time time) {
  for (size_t end = std::min(block_from(time), last_block_) + 1; end > first_block_; --end) {
    if (const Run run = part_between(load(end - 1), 0, time); !run.empty()) return run;
  }
  return {};
}

// Many empty buckets may lie in one long gap, so the view remembers the last answer.
View::Neighbours View::around(Time time) {
  if (known_ && (!known_->before || known_->before->time < time) && (!known_->from || time <= known_->from->time))
    return *known_;
  const auto is_number = [](const Sample& sample) { return !std::isnan(sample.value); };
  Neighbours found;
  for (Run run = run_until(time - 1); !run.empty(); run = run_until(run.front().time - 1)) {
    const auto backwards = run | std::views::reverse;
    if (const auto at = std::ranges::find_if(backwards, is_number); at != backwards.end()) found.before = *at;
    if (found.before) break;
  }
  for (Run run = run_from(time); !run.empty(); run = run_from(run.back().time + 1)) {
    if (const auto at = std::ranges::find_if(run, is_number); at != run.end()) found.from = *at;
    if (found.from || run.back().time == kLatestTime) break;
  }
  return known_.emplace(found);
}

}  // namespace guccho::series
