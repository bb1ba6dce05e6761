// When the node saves and rewrites by itself. Time is passed in.
#pragma once

#include <algorithm>
#include <optional>
#include <string>

#include "node/base/time.h"
#include "node/config/config.h"

namespace guccho::persistence {

// How the saves, or the rewrites, have gone.
struct JobHistory {
  bool wanted = false;  // from the order to its end
  std::optional<Instant> running_since;
  std::optional<Micros> last_took;
  Instant last_end{};
  Instant last_success{};
  uint64_t count = 0;
  uint64_t failures = 0;  // in a row
  std::string error;      // of the last one
};

// A failing disk gets one attempt a second, and at most half of the time.
inline bool may_try_again(const JobHistory& job, Instant now) {
  return job.failures == 0 || now - job.last_end >= std::max<Micros>(Millis(1000), job.last_took.value_or(Micros(0)));
}

inline bool is_save_due(const config::Config& config, const JobHistory& saves, uint64_t changes, Instant now) {
  if (saves.failures != 0) return !config.save.empty() && may_try_again(saves, now);
  const auto age = std::chrono::floor<config::Seconds>(now - saves.last_success);
  return std::ranges::any_of(config.save,
                             [&](const auto& point) { return changes >= point.changes && age >= point.after; });
}

struct AofSizes {
  uint64_t all = 0;
  uint64_t base = 0;
  size_t parts = 0;
  bool disk_is_short = false;
};

inline bool is_rewrite_due(const config::Config& config, const JobHistory& rewrites, const AofSizes& aof, Instant now) {
  // Each start, failover and failed rewrite adds a part.
  constexpr size_t kMostParts = 64;
  if (!config.appendonly) return false;
  // The pause after a failure doubles, up to a quarter of an hour.
  const config::Seconds pause(1 << std::min<uint64_t>(rewrites.failures, 10));
  if (rewrites.failures != 0) return now - rewrites.last_end >= pause;
  if (config.auto_aof_rewrite_percentage == 0) return false;
  constexpr uint64_t kWorthwhile = 4096;  // more than the marks of empty parts
  const uint64_t grown = aof.all - aof.base;
  const bool is_large = aof.all > config.auto_aof_rewrite_min_size || aof.disk_is_short;
  const bool has_grown =
      grown > kWorthwhile && grown * 100 / std::max<uint64_t>(aof.base, 1) >= config.auto_aof_rewrite_percentage;
  return (is_large && has_grown) || aof.parts > kMostParts;
}

}  // namespace guccho::persistence
