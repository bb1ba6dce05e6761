// Work on a worker's thread, for threads that may wait for it.
#pragma once

#include <poll.h>

#include <functional>
#include <future>
#include <optional>
#include <utility>

#include "node/base/wakeup.h"
#include "node/migration/host.h"

namespace guccho::migration {

// Runs `work` between two commands of the worker and returns what it returns. Nothing: `stop` was notified before the
// worker had time for it. In a turn within the turn of a script the data is left alone, and so is a visit that returns
// nothing itself: it is made again a little later.
template <class T>
std::optional<T> visit(Worker& worker, const Wakeup& stop, const std::function<std::optional<T>(Worker&)>& work) {
  constexpr int kPauseMillis = 5;
  for (;;) {
    std::promise<std::optional<T>> outcome;
    worker.post([&] { outcome.set_value(worker.serves_busy() ? std::nullopt : work(worker)); });
    if (std::optional<T> result = outcome.get_future().get()) return result;
    pollfd stopped{.fd = stop.fd(), .events = POLLIN, .revents = 0};
    if (poll(&stopped, 1, kPauseMillis) > 0) return std::nullopt;
  }
}

}  // namespace guccho::migration
