// The rows of a count-min sketch and of a Top-K list. The hash is that of Redis' module.
#pragma once

#include "node/base/murmur.h"
#include "node/types/sketches/format.h"

namespace guccho::sketches {

// Each item is hashed once for each row.
inline constexpr uint64_t kMaxDepth = 4096;

constexpr bool are_valid_rows(uint64_t width, uint64_t depth, size_t cell_bytes) {
  return width != 0 && depth != 0 && depth <= kMaxDepth && width <= kMaxTableBytes / cell_bytes / depth;
}

// Returns the number of the item's cell, counted through all rows.
inline uint64_t cell_of(std::string_view item, uint32_t row, uint64_t width) {
  return row * width + murmur_hash_2(item, row) % static_cast<uint32_t>(width);
}

}  // namespace guccho::sketches
