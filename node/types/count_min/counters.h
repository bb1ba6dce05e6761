// A count-min sketch: `depth` rows of `width` counters of 32 bits. An item has one counter in each row, which the same
// hash chooses as in Redis' module.
#pragma once

#include <span>

#include "node/types/sketches/rows.h"

namespace guccho::count_min {

// A counter stays at this value once it has reached it.
inline constexpr uint32_t kSaturated = UINT32_MAX;

struct Shape {
  uint64_t width = 0;
  uint64_t depth = 0;
  uint64_t total = 0;  // of all increments; at most INT64_MAX

  bool is_valid() const { return sketches::are_valid_rows(width, depth, sizeof(uint32_t)); }
};

const sketches::Format& format();

uint32_t estimate(const sketches::Sketch& sketch, std::string_view item);
// Returns the item's new estimate.
uint32_t increase(sketches::Editor& sketch, std::string_view item, uint64_t increment);

// The sources of a merge have the dimensions of its destination, which may be one of them.
struct Source {
  const sketches::Sketch* sketch;
  int64_t weight;
};
// False if a sum would be negative or too large.
bool can_merge(std::span<const Source> sources);
void merge(sketches::Editor& destination, std::span<const Source> sources);

}  // namespace guccho::count_min
