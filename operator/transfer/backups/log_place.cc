// Offsets on a common timeline decide first, since a shard without slots may come back to a timeline that it had left.
#include "operator/transfer/backups/log_place.h"

#include <algorithm>

namespace guccho::transfer {
namespace {

bool has_left_timeline_of(const LogPlace& later, const LogPlace& earlier) {
  return std::ranges::any_of(earlier.offsets, [&](const auto& each) {
    return later.earlier.contains(each.first) && !later.offsets.contains(each.first);
  });
}

}  // namespace

LogPlace log_place_of(const Manifest& backup) {
  LogPlace out;
  for (const BackupFile& file : backup.files) {
    if (!file.history.empty()) out.offsets[timeline_of(file.history)] = file.offset;
    out.earlier.insert(file.timelines.begin(), file.timelines.end());
  }
  return out;
}

LogPlace log_place_of(const Manifest& base, const Moment& moment, const Coverage& coverage) {
  LogPlace out{.earlier = log_place_of(base).earlier};
  out.earlier.insert(coverage.left_timelines.begin(), coverage.left_timelines.end());
  for (const ShardPoint& shard : moment.shards) {
    if (!shard.history.empty()) out.offsets[timeline_of(shard.history)] = shard.offset;
  }
  return out;
}

std::partial_ordering order_in_log(const LogPlace& one, const LogPlace& other) {
  bool is_related = false;
  bool is_before = false;
  bool is_after = false;
  for (const auto& [timeline, offset] : one.offsets) {
    const auto same = other.offsets.find(timeline);
    if (same == other.offsets.end()) continue;
    is_related = true;
    is_before |= offset < same->second;
    is_after |= offset > same->second;
  }
  if (!is_before && !is_after) {
    is_before = has_left_timeline_of(other, one);
    is_after = has_left_timeline_of(one, other);
  }
  if (is_before != is_after) return is_before ? std::partial_ordering::less : std::partial_ordering::greater;
  return is_related && !is_before ? std::partial_ordering::equivalent : std::partial_ordering::unordered;
}

}  // namespace guccho::transfer
