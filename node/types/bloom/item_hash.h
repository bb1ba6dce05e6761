// Chooses the bits of an item as Redis' module does.
#pragma once

#include <cstdint>
#include <string_view>

#include "node/types/bloom/shape.h"

namespace guccho::bloom {

// Two values of Austin Appleby's MurmurHash2, of which the first is the seed of the second.
struct ItemHash {
  uint64_t first = 0;
  uint64_t step = 0;

  static ItemHash of(std::string_view item, Rules rules);
  // Returns the place of the item's bit number `i` in a layer with that many used bits.
  uint64_t bit(uint32_t i, uint64_t used_bits) const { return (first + i * step) % used_bits; }
};

}  // namespace guccho::bloom
