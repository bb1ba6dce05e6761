// Two copies have the same log up to the point where one of them leaves their newest common timeline.
#include "node/timelines/comparison.h"

#include <algorithm>
#include <optional>
#include <ranges>
#include <tuple>

namespace guccho::timelines {
namespace {

// The offset at which the copy ends or begins the next timeline. Returns nullopt if it lacks this timeline.
std::optional<ReplOffset> end_of(const TimelineHistory& copy, TimelineName name) {
  const auto found = std::ranges::find(copy.timelines, name, &Timeline::name);
  if (found == copy.timelines.end()) return std::nullopt;
  return found + 1 == copy.timelines.end() ? copy.end : std::min((found + 1)->start, copy.end);
}

std::optional<ReplOffset> find_fork(const TimelineHistory& first, const TimelineHistory& second) {
  for (const Timeline& timeline : std::views::reverse(first.timelines)) {
    const std::optional<ReplOffset> one = end_of(first, timeline.name);
    const std::optional<ReplOffset> other = end_of(second, timeline.name);
    if (one && other) return std::min(*one, *other);
  }
  return std::nullopt;
}

// Within one epoch, only a primary's restart begins a timeline. So the tail on the new timeline is the later one.
auto weight_of_tail(const TimelineHistory& copy, ReplOffset fork) {
  const bool has_writes = copy.last_write > fork;
  const bool branches_at_fork = std::ranges::count(copy.timelines | std::views::drop(1), fork, &Timeline::start) != 0;
  return std::tuple(has_writes, copy.epoch, branches_at_fork);
}

// Whether `copy` has data of the same root, and has forgotten the timelines that it may have had in common with
// `other`.
bool may_have_forgotten(const TimelineHistory& copy, const TimelineHistory& other) {
  return copy.timelines.size() == TimelineHistory::kMostTimelines && other.is_known() && copy.root != TimelineName() &&
         copy.root == other.root && !find_fork(copy, other);
}

}  // namespace

bool is_far_ahead(const TimelineHistory& copy, const TimelineHistory& other) {
  return may_have_forgotten(copy, other) && copy.timelines.front().start >= other.end && copy.last_write > other.end;
}

Comparison compare(const TimelineHistory& first, const TimelineHistory& second) {
  if (!first.is_known() || !second.is_known()) return {};
  const std::optional<ReplOffset> fork = find_fork(first, second);
  if (!fork) {
    const bool has_roots = first.root != TimelineName() && second.root != TimelineName();
    return {has_roots && first.root != second.root ? Relation::kUnrelated : Relation::kUnknown};
  }
  if (first.end > *fork) return {second.end > *fork ? Relation::kDiverged : Relation::kContains, *fork};
  return {second.end > *fork ? Relation::kContained : Relation::kEqual, *fork};
}

std::partial_ordering rank(const TimelineHistory& first, const TimelineHistory& second) {
  if (is_far_ahead(first, second)) return std::partial_ordering::greater;
  if (is_far_ahead(second, first)) return std::partial_ordering::less;
  const Comparison found = compare(first, second);
  if (!found.has_common_past()) return std::partial_ordering::unordered;
  if (found.relation != Relation::kDiverged) return first.end <=> second.end;
  return weight_of_tail(first, found.fork) <=> weight_of_tail(second, found.fork);
}

int64_t bytes_only_in(const TimelineHistory& copy, const TimelineHistory& other) {
  const Comparison found = compare(copy, other);
  return found.has_common_past() ? std::max<int64_t>(copy.last_write.value - found.fork.value, 0) : 0;
}

// Redis and Valkey keep no history, so their copies have no root. A copy that is far behind was merely away for long.
Remainder remainder_of(const TimelineHistory& copy, const TimelineHistory& primary, TimelineName released_root) {
  using enum Remainder::Kind;
  const Comparison found = compare(copy, primary);
  if (bytes_only_in(copy, primary) > 0) return {kTail, found.fork};
  if (found.has_common_past()) return {};
  if (copy.root != TimelineName() && copy.root == released_root && copy.root != primary.root) return {kReleased};
  if (copy.root == TimelineName() || primary.root == TimelineName()) return {kPossibleTail};
  if (!may_have_forgotten(copy, primary) && !may_have_forgotten(primary, copy)) return {kWholeCopy};
  return {copy.last_write > primary.timelines.front().start ? kTail : kPossibleTail};
}

}  // namespace guccho::timelines
