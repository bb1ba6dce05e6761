// The events of LATENCY. Any thread.
#pragma once

#include <map>
#include <mutex>
#include <span>
#include <string>
#include <string_view>

#include "node/commands/server/latency.h"

namespace guccho::runtime {

class LatencyLog {
 public:
  void note(std::string_view event, UnixMillis when, Micros duration) {
    const std::lock_guard lock(mutex_);
    monitor_.note(event, when, static_cast<uint32_t>(duration.count() / 1000));
  }
  std::map<std::string, commands::LatencyEvent, std::less<>> events() const {
    const std::lock_guard lock(mutex_);
    return monitor_.events();
  }
  size_t reset(std::span<const std::string_view> names) {
    const std::lock_guard lock(mutex_);
    return monitor_.reset(names);
  }

 private:
  mutable std::mutex mutex_;
  commands::LatencyMonitor monitor_;
};

}  // namespace guccho::runtime
