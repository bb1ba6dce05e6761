// Extending the windows and the lists of events.
#include "operator/transfer/backups/coverage.h"

#include <algorithm>

#include "operator/transfer/backups/lineage.h"

namespace guccho::transfer {

bool Coverage::Deletion::is_mass() const {
  constexpr uint64_t kLeast = 100;
  constexpr uint64_t kAlwaysMass = 10'000;
  return keys() >= std::clamp(keys_before / 100, kLeast, kAlwaysMass);
}

bool Coverage::contains(UnixMillis time) const {
  return std::ranges::any_of(windows, [&](const Window& each) { return each.first <= time && time <= each.last; });
}

// Each shard logs the command, and a checkpoint may fall between them. A job that often runs FLUSHDB must not push a
// FLUSHALL off the list.
void Coverage::add_flush(std::optional<uint64_t> database, UnixMillis after) {
  lost_keys = std::max(lost_keys, keys);
  const auto same = std::ranges::find_if(flushes, [&](const Flush& flush) {
    return flush.after >= newest && flush.of_all_databases == !database && flush.database == database;
  });
  if (same != flushes.end()) {
    same->after = after;
    return;
  }
  flushes.push_back({!database, windows.empty() ? newest : windows.back().last, after, database});
  if (flushes.size() <= kMostFlushes) return;
  const auto of_one = std::ranges::find(flushes, false, &Flush::of_all_databases);
  flushes.erase(of_one != flushes.end() ? of_one : flushes.begin());
}

// Expiry lowers the number of keys too. It must not push a great deletion off the list, so the smallest entry goes.
void Coverage::note_fall(UnixMillis time, uint64_t key_count, const DeletedKeys& deleted) {
  constexpr size_t kMostDatabases = 16;
  uint64_t named = 0;
  for (const auto& [database, count] : deleted) named += count;
  uint64_t fall = keys - std::min(keys, key_count);
  if (std::ranges::count(flushes, time, &Flush::after) != 0) fall = std::min(fall, named);
  const bool falls = fall != 0;
  const bool goes_on = falls && !deletions.empty() && deletions.back().after == newest;
  if (!goes_on && !deletions.empty() && !deletions.back().is_mass()) deletions.pop_back();
  if (!falls) return;
  if (!goes_on) {
    if (deletions.size() > kMostDeletions) deletions.erase(std::ranges::min_element(deletions, {}, &Deletion::keys));
    deletions.push_back({.before = newest, .keys_before = keys, .keys_after = keys});
  }
  Deletion& last = deletions.back();
  last.after = time;
  last.keys_after -= std::min(last.keys_after, fall);
  for (const auto& [database, count] : deleted) {
    if (10 * count >= named && last.databases.size() < kMostDatabases) last.databases.insert(database);
  }
}

void Coverage::add_checkpoint(UnixMillis time, uint64_t key_count, const DeletedKeys& deleted) {
  note_fall(time, key_count, deleted);
  const bool extends = !windows.empty() && windows.back().last == newest && time - newest <= kLongestInterval;
  if (!extends) windows.push_back({.first = time});
  windows.back().last = newest = time;
  if (is_sharp_fall(keys, key_count)) lost_keys = std::max(lost_keys, keys);
  keys = key_count;
}

void Coverage::leave_timeline(const std::string& name) {
  constexpr size_t kMostTimelines = 128;
  std::erase(left_timelines, name);
  if (left_timelines.size() >= kMostTimelines) left_timelines.erase(left_timelines.begin());
  left_timelines.push_back(name);
}

Windows merge_windows(Windows windows) {
  std::ranges::sort(windows, {}, &Coverage::Window::first);
  Windows out;
  for (const Coverage::Window& window : windows) {
    if (out.empty() || out.back().last < window.first) out.push_back(window);
    out.back().last = std::max(out.back().last, window.last);
  }
  return out;
}

}  // namespace guccho::transfer
