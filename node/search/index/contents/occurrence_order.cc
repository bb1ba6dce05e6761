// A merge sort, since it can pause anywhere.
#include "node/search/index/contents/occurrence_order.h"

#include <algorithm>

namespace guccho::search::indexing {
namespace {

constexpr auto kRecordOrder = [](Occurrence use) { return uint64_t{use.term} << 32 | use.position; };

}  // namespace

Stepwise merge_occurrences(Occurrences first, Occurrences second, OccurrenceList& out, Pace& pace) {
  while (!first.empty() || !second.empty()) {
    const bool is_first =
        second.empty() || (!first.empty() && kRecordOrder(first.front()) <= kRecordOrder(second.front()));
    Occurrences& source = is_first ? first : second;
    out.push_back(source.front());
    source = source.subspan(1);
    if (pace.is_due_after(1)) co_yield {};
  }
}

Stepwise sort_occurrences(OccurrenceList& list, Pace& pace) {
  constexpr size_t kSortedAtOnce = 4096;
  constexpr size_t kCostPerItem = 5;
  const auto run_at = [&list](size_t start, size_t length) {
    const std::span<Occurrence> rest = std::span(list).subspan(std::min(start, list.size()));
    return rest.first(std::min(length, rest.size()));
  };
  size_t length = pace.pauses() ? kSortedAtOnce : list.size();
  for (size_t start = 0; start < list.size(); start += length) {
    std::ranges::sort(run_at(start, length), {}, kRecordOrder);
    if (pace.is_due_after(kCostPerItem * length)) co_yield {};
  }
  for (OccurrenceList merged(list.get_allocator()); length < list.size(); length *= 2) {
    merged.clear();
    merged.reserve(list.size());
    for (size_t start = 0; start < list.size(); start += 2 * length)
      co_yield std::ranges::elements_of(
          merge_occurrences(run_at(start, length), run_at(start + length, length), merged, pace));
    list.swap(merged);
  }
}

}  // namespace guccho::search::indexing
