// The estimate.
#include "operator/transfer/progress.h"

#include <algorithm>
#include <utility>

#include "node/base/clock.h"

namespace guccho::transfer {

void Progress::begin(std::string_view phase, Unit unit, uint64_t total) {
  const std::lock_guard lock(mutex_);
  view_ = {.phase = phase, .unit = unit};
  began_ = monotonic_now();
  done_ = 0;
  total_ = total;
}

void Progress::set_lag(Millis lag) {
  const std::lock_guard lock(mutex_);
  view_.lag = lag;
}

void Progress::set_checkpoint(UnixMillis time) {
  const std::lock_guard lock(mutex_);
  view_ = {.phase = "archiving", .checkpoint = time};
}

void Progress::set_problem(std::string problem) {
  const std::lock_guard lock(mutex_);
  problem_ = std::move(problem);
}

Progress::View Progress::view() const {
  const std::lock_guard lock(mutex_);
  View out = view_;
  out.problem = problem_;
  if (out.checkpoint) out.lag = std::max(wall_now() - *out.checkpoint, Millis(0));
  out.done = done_;
  out.total = std::max(out.done, total_.load());
  if (out.done != 0) {
    const double rest = static_cast<double>(out.total - out.done) / static_cast<double>(out.done);
    out.left = std::chrono::duration_cast<Millis>((monotonic_now() - began_) * rest);
  }
  return out;
}

void Progress::say(const std::string& line) {
  std::unique_lock lock(mutex_);
  if (std::exchange(last_line_, line) == line) return;
  lock.unlock();
  say_(line);
}

}  // namespace guccho::transfer
