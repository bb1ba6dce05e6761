// Gives an index the memory of its keyspace, so that it counts for maxmemory.
#pragma once

#include <memory_resource>

#include "node/store/slab.h"

namespace guccho::indexer {

class SlabResource final : public std::pmr::memory_resource {
 public:
  explicit SlabResource(store::SlabAllocator& slabs) : slabs_(slabs) {}

  size_t used() const { return used_; }

 private:
  // The allocator aligns to a cache line if the size is a multiple of one.
  static size_t padded(size_t bytes, size_t alignment) {
    constexpr size_t kLine = 64;
    return alignment <= store::SlabAllocator::kStep ? bytes : (bytes + kLine - 1) / kLine * kLine;
  }
  void* do_allocate(size_t bytes, size_t alignment) override {
    used_ += store::SlabAllocator::footprint(padded(bytes, alignment));
    return slabs_.allocate(padded(bytes, alignment));
  }
  void do_deallocate(void* object, size_t bytes, size_t alignment) override {
    used_ -= store::SlabAllocator::footprint(padded(bytes, alignment));
    slabs_.free(object, padded(bytes, alignment));
  }
  bool do_is_equal(const memory_resource& other) const noexcept override { return this == &other; }

  store::SlabAllocator& slabs_;
  size_t used_ = 0;
};

}  // namespace guccho::indexer
