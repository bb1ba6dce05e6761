// Counts items, and adds sketches up page by page.
#include "node/types/count_min/counters.h"

namespace guccho::count_min {
namespace {

using sketches::Sketch;
__extension__ using Sum = __int128;
constexpr size_t kCountersPerPage = sketches::kPageBytes / sizeof(uint32_t);

uint64_t counter_of(std::string_view item, uint32_t row, const Shape& shape) {
  return sketches::cell_of(item, row, shape.width) * sizeof(uint32_t);
}

Sum merged_total(std::span<const Source> sources) {
  Sum total = 0;
  for (const Source& source : sources) {
    if (__builtin_add_overflow(total, Sum{source.weight} * source.sketch->head().as<Shape>().total, &total)) return -1;
  }
  return total;
}

// Returns false if a sum does not fit into a counter.
bool merge_page(std::span<const Source> sources, uint64_t index, std::span<uint32_t> counters) {
  const auto has_page = [index](const Source& source) { return !source.sketch->page(index).empty(); };
  std::ranges::fill(counters, 0);
  if (std::ranges::none_of(sources, has_page)) return true;
  std::array<Sum, kCountersPerPage> sums{};
  for (const Source& source : sources) {
    source.sketch->read(index * sketches::kPageBytes, counters.size_bytes(), counters.data());
    for (size_t i = 0; i < counters.size(); ++i) sums[i] += Sum{source.weight} * counters[i];
  }
  for (size_t i = 0; i < counters.size(); ++i) {
    if (sums[i] < 0 || sums[i] > kSaturated) return false;
    counters[i] = static_cast<uint32_t>(sums[i]);
  }
  return true;
}

// Gives `take` the offset and the bytes of each merged page. Returns false at the first page that overflows.
template <class Take>
bool for_each_merged_page(std::span<const Source> sources, const Take& take) {
  const uint64_t size = sources.front().sketch->size();
  std::array<uint32_t, kCountersPerPage> page;
  for (uint64_t index = 0; index < sketches::pages_for(size); ++index) {
    const auto counters = std::span(page).first(sketches::size_of_page(size, index) / sizeof(uint32_t));
    if (!merge_page(sources, index, counters)) return false;
    take(index * sketches::kPageBytes, sketches::as_text(counters));
  }
  return true;
}

}  // namespace

uint32_t estimate(const Sketch& sketch, std::string_view item) {
  const auto shape = sketch.head().as<Shape>();
  uint32_t least = kSaturated;
  for (uint32_t row = 0; row < shape.depth; ++row)
    least = std::min(least, sketch.get<uint32_t>(counter_of(item, row, shape)));
  return least;
}

uint32_t increase(sketches::Editor& sketch, std::string_view item, uint64_t increment) {
  auto shape = sketch.sketch().head().as<Shape>();
  uint32_t least = kSaturated;
  for (uint32_t row = 0; row < shape.depth; ++row) {
    const uint64_t offset = counter_of(item, row, shape);
    const auto count =
        static_cast<uint32_t>(std::min<uint64_t>(sketch.sketch().get<uint32_t>(offset) + increment, kSaturated));
    sketch.set(offset, count);
    least = std::min(least, count);
  }
  shape.total = std::min<uint64_t>(shape.total + increment, INT64_MAX);
  sketch.set_shape(shape);
  return least;
}

bool can_merge(std::span<const Source> sources) {
  const Sum total = merged_total(sources);
  return total >= 0 && total <= INT64_MAX && for_each_merged_page(sources, [](uint64_t, std::string_view) {});
}

void merge(sketches::Editor& destination, std::span<const Source> sources) {
  auto shape = destination.sketch().head().as<Shape>();
  shape.total = static_cast<uint64_t>(merged_total(sources));
  for_each_merged_page(sources, [&](uint64_t offset, std::string_view bytes) { destination.write(offset, bytes); });
  destination.set_shape(shape);
}

}  // namespace guccho::count_min
