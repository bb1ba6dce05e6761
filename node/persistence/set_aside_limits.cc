// A limit in bytes refuses the new file, since an older one may have the last copy of its keys too.
#include "node/persistence/set_aside_limits.h"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <tuple>

namespace guccho::persistence {

// A file must have been seen for an hour too, so that a wrong clock deletes none before an alert could tell of it.
std::vector<Removal> files_to_remove(std::vector<SetAsideEntry> entries, const SetAsideLimits& limits, UnixMillis wall,
                                     Instant now) {
  constexpr config::Seconds kSparedTime = std::chrono::hours(1);
  std::ranges::sort(entries, std::greater(),
                    [](const auto& file) { return std::tuple(file.first_seen, file.written); });
  std::vector<Removal> removals;
  size_t tails = 0;
  size_t copies = 0;
  for (const SetAsideEntry& file : entries) {
    const bool is_excess =
        file.is_tail() ? ++tails > SetAsideLimits::kMaxTails : limits.max_copies != 0 && ++copies > limits.max_copies;
    const bool is_old = wall - file.written > limits.max_age;
    const bool is_spared = now - file.first_seen <= (is_old ? std::min(limits.max_age, kSparedTime) : kSparedTime);
    if ((is_excess || is_old) && !is_spared) removals.push_back({file.name, is_old});
  }
  return removals;
}

// A small folder needs only the room that the AOF leaves, or a tight volume would lose the tail of each failover.
SetAsideRoom room_for_file(std::span<const SetAsideEntry> entries, const SetAsideLimits& limits,
                           const std::optional<files::Space>& space) {
  const auto less = [](uint64_t whole, uint64_t part) { return whole - std::min(whole, part); };
  uint64_t used = 0;
  for (const SetAsideEntry& file : entries) used += file.bytes + file.record_bytes;
  const uint64_t max_bytes = limits.max_bytes != 0 ? limits.max_bytes : space ? space->total / 3 : UINT64_MAX;
  SetAsideRoom room{less(max_bytes, used),
                    fmt::format("the folder set-aside would exceed set-aside-max-bytes ({} bytes)", max_bytes)};
  if (!space) return room;
  const uint64_t beside_sync =
      std::max(less(space->spare, limits.bytes_of_sync), std::min(space->spare, less(space->total / 100, used)));
  if (beside_sync >= room.bytes) return room;
  return {beside_sync, fmt::format("No space left on device (the file would take the room of the data files, and of a "
                                   "full sync with about {} MB)",
                                   limits.bytes_of_sync >> 20)};
}

}  // namespace guccho::persistence
