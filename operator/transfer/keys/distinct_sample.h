// Estimates the memory of distinct items, such as the terms of indexes, in a bounded memory of its own. Pure.
#pragma once

#include <map>

#include "node/slots/slots.h"

namespace guccho::transfer {

// It keeps the items with the smallest hashes. Up to its capacity it is exact, and beyond that its relative error is
// about one over the square root of the items that a question concerns.
class DistinctSample {
 public:
  struct Item {
    Slot slot;  // of any key that has the item
    uint32_t bytes = 0;
    uint32_t bytes_of_repeat = 0;  // it takes these too if it comes more than once
    bool is_repeated = false;
  };

  explicit DistinctSample(size_t capacity = 0) : capacity_(capacity) {}

  void add(uint64_t hash, const Item& item);
  DistinctSample& operator+=(const DistinctSample& other);
  uint64_t bytes_in(const SlotSet& slots) const;

 private:
  size_t capacity_;
  uint64_t hash_limit_ = UINT64_MAX;  // it has all items below this
  std::map<uint64_t, Item> items_;
};

}  // namespace guccho::transfer
