// The work that a step may still do, in units of about 10 ns.
#pragma once

#include <algorithm>
#include <cstddef>

namespace guccho::search::indexing {

inline constexpr size_t kCacheMissCost = 6;
inline constexpr size_t kLookupCost = 30;

struct Budget {
  // A step cannot end within the test of one document or term. If a test goes on for this long, the query fails.
  static constexpr size_t kMostExcess = 10'000'000;

  size_t left = 0;
  size_t excess = 0;

  bool exhausted() const { return left == 0; }
  bool overrun() const { return excess > kMostExcess; }
  void spend(size_t cost) {
    if (cost <= left) [[likely]] {
      left -= cost;
    } else {
      excess += cost - left;
      left = 0;
    }
  }
};

}  // namespace guccho::search::indexing
