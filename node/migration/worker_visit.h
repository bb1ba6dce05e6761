// Work on a worker's thread, for threads that may wait for it.
#pragma once

#include <poll.h>

#include <algorithm>
#include <functional>
#include <future>
#include <optional>
#include <utility>

#include "node/base/wakeup.h"
#include "node/migration/host.h"

namespace guccho::migration {

// False: `stop` was notified.
inline bool pause_for(const Wakeup& stop, Micros time) {
  pollfd stopped{.fd = stop.fd(), .events = POLLIN, .revents = 0};
  const int64_t micros = std::max<int64_t>(time.count(), 0);
  const timespec timeout{.tv_sec = micros / 1'000'000, .tv_nsec = micros % 1'000'000 * 1000};
  return ppoll(&stopped, 1, &timeout, nullptr) <= 0;
}

// Runs `work` between two commands of the worker and returns what it returns. Nothing: `stop` was notified before the
// worker had time for it. In a turn within the turn of a script the data is left alone, and so is a visit that returns
// nothing itself: it is made again a little later.
template <class T>
std::optional<T> visit(Worker& worker, const Wakeup& stop, const std::function<std::optional<T>(Worker&)>& work) {
  constexpr Millis kPause{5};
  for (;;) {
    std::promise<std::optional<T>> outcome;
    worker.post_to_partition([&] { outcome.set_value(worker.has_partition() ? work(worker) : std::nullopt); });
    if (std::optional<T> result = outcome.get_future().get()) return result;
    if (!pause_for(stop, kPause)) return std::nullopt;
  }
}

// Visits one worker after the other. False: `stop` was notified.
inline bool visit_all(Host& node, const Wakeup& stop, const std::function<void(Worker&, uint16_t index)>& work) {
  for (uint16_t index = 0; index < node.worker_count(); ++index) {
    const auto once = [&](Worker& worker) {
      work(worker, index);
      return std::optional(true);
    };
    if (!visit<bool>(node.worker(index), stop, once)) return false;
  }
  return true;
}

}  // namespace guccho::migration
