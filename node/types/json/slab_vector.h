// A vector in a keyspace's memory, so that it counts for the slot and for maxmemory.
#pragma once

#include <vector>

#include "node/store/slab.h"

namespace guccho::json {

template <class T>
struct SlabAdapter {
  using value_type = T;
  // NOLINTNEXTLINE(bugprone-sizeof-expression): the items may be pointers
  static constexpr size_t kItemBytes = sizeof(T);

  T* allocate(size_t count) { return static_cast<T*>((*slabs)->allocate(count * kItemBytes)); }
  void deallocate(T* items, size_t count) { (*slabs)->free(static_cast<void*>(items), count * kItemBytes); }
  bool operator==(const SlabAdapter&) const = default;

  store::SlabAllocator* const* slabs;  // TreeMemory::slabs
};

template <class T>
using SlabVector = std::vector<T, SlabAdapter<T>>;

}  // namespace guccho::json
