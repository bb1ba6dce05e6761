// Sums of a count over groups of a keyspace's slots, to choose a slot by its count without walking all of them.
#pragma once

#include <array>
#include <cstddef>
#include <vector>

#include "node/slots/slots.h"

namespace guccho::store {

class SlotSums {
 public:
  explicit SlotSums(size_t slots) : small_((slots / kSmallGroup) + 1) {}

  void add(size_t index, size_t delta) {
    small_[index / kSmallGroup] += delta;
    large_[index / kLargeGroup] += delta;
  }
  // The index of the slot that has the item with `place` items before it. `count_of` gives a slot's count.
  template <class CountOf>
  size_t find(size_t place, const CountOf& count_of) const {
    size_t index = 0;
    for (; place >= large_[index / kLargeGroup]; index += kLargeGroup) place -= large_[index / kLargeGroup];
    for (; place >= small_[index / kSmallGroup]; index += kSmallGroup) place -= small_[index / kSmallGroup];
    for (; place >= count_of(index); ++index) place -= count_of(index);
    return index;
  }

 private:
  static constexpr size_t kSmallGroup = 16;
  static constexpr size_t kLargeGroup = 512;

  std::vector<size_t> small_;
  std::array<size_t, kSlotCount / kLargeGroup> large_{};
};

}  // namespace guccho::store
