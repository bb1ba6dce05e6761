// Extends and shortens a timeline history.
#include "node/timelines/history.h"

#include <algorithm>
#include <charconv>

namespace guccho::timelines {

TimelineName name_of(std::string_view replication_id) {
  constexpr size_t kDigits = 16;
  if (replication_id.size() < kDigits) return {};
  uint64_t value = 0;
  const std::string_view digits = replication_id.substr(0, kDigits);
  const auto [end, error] = std::from_chars(digits.data(), digits.data() + digits.size(), value, 16);
  return TimelineName(error == std::errc() && end == digits.data() + digits.size() ? value : 0);
}

TimelineHistory TimelineHistory::of_new_data(TimelineName name, ReplOffset start) {
  return {.root = name, .timelines = {{name, start}}, .end = start};
}

TimelineHistory TimelineHistory::with_unknown_root(TimelineName name, ReplOffset end) {
  if (name == TimelineName()) return {};
  return {.timelines = {{name, ReplOffset()}}, .last_write = end, .end = end};
}

void TimelineHistory::branch(TimelineName name, ReplOffset start) {
  while (timelines.size() > 1 && timelines.back().start >= start) timelines.pop_back();
  if (is_known() && timelines.back().start > start) timelines.clear();
  if (!is_known() || timelines.back().name != name) timelines.push_back({name, start});
  if (timelines.size() > kMostTimelines) timelines.erase(timelines.begin());
  end = start;
  last_write = std::min(last_write, end);
}

TimelineHistory TimelineHistory::ending_at(ReplOffset offset) const {
  TimelineHistory out = *this;
  std::erase_if(out.timelines, [offset](const Timeline& timeline) { return timeline.start > offset; });
  out.end = offset;
  out.last_write = std::min(last_write, offset);
  return out.is_known() ? out : TimelineHistory();
}

TimelineHistory TimelineHistory::last_timelines(size_t count) const {
  TimelineHistory out = *this;
  if (timelines.size() > count) out.timelines.assign(timelines.end() - static_cast<ptrdiff_t>(count), timelines.end());
  return out;
}

bool is_well_formed(const TimelineHistory& history) {
  const auto is_valid = [](const Timeline& t) { return t.name != TimelineName() && t.start >= ReplOffset(); };
  return history.timelines.size() <= TimelineHistory::kMostTimelines &&
         std::ranges::all_of(history.timelines, is_valid) &&
         std::ranges::is_sorted(history.timelines, {}, &Timeline::start) && history.last_write >= ReplOffset() &&
         history.last_write <= history.end;
}

}  // namespace guccho::timelines
