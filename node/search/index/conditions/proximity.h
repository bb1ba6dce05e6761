// Decides whether words stand close enough to each other.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

namespace guccho::search::indexing {

struct Proximity {
  uint32_t slop = UINT32_MAX;  // the most other words between the first word and the last one
  bool in_order = false;

  bool restricts() const { return in_order || slop != UINT32_MAX; }

  // Each list has the ascending positions of one word, and is not empty. The call consumes the lists.
  bool holds(std::span<std::span<const uint32_t>> words) const;
};

}  // namespace guccho::search::indexing
