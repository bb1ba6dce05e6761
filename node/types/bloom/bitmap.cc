// Allocates, moves and frees pages.
#include "node/types/bloom/bitmap.h"

#include <cstring>
#include <utility>

namespace guccho::bloom {

Bitmap::Bitmap(uint64_t size, store::SlabAllocator& alloc)
    : pages_(static_cast<char**>(alloc.allocate(pages_for(size) * sizeof(char*)))),
      size_(size),
      missing_bytes_(size),
      footprint_(footprint_when_empty(size)) {
  std::fill_n(pages_, pages(), nullptr);
}

void Bitmap::add_page(uint64_t index, store::SlabAllocator& alloc) {
  const size_t size = size_of_page(size_, index);
  pages_[index] = static_cast<char*>(std::memset(alloc.allocate(size), 0, size));
  missing_bytes_ -= size;
  footprint_ += store::SlabAllocator::footprint(size);
}

void Bitmap::free_page(uint64_t index, store::SlabAllocator& alloc) {
  const size_t size = size_of_page(size_, index);
  alloc.free(std::exchange(pages_[index], nullptr), size);
  missing_bytes_ += size;
  footprint_ -= store::SlabAllocator::footprint(size);
}

void Bitmap::defragment(const store::Structure::Move& move) {
  pages_ = static_cast<char**>(move(static_cast<void*>(pages_), pages() * sizeof(char*)));
  for (uint64_t i = 0; i < pages(); ++i) {
    if (pages_[i] != nullptr) pages_[i] = static_cast<char*>(move(pages_[i], size_of_page(size_, i)));
  }
}

bool Bitmap::drain(size_t& budget, store::SlabAllocator& alloc) {
  for (; drained_pages_ < pages(); ++drained_pages_) {
    if (pages_[drained_pages_] == nullptr) continue;
    if (budget == 0) return true;
    const size_t size = size_of_page(size_, drained_pages_);
    alloc.free(pages_[drained_pages_], size);
    store::spend(budget, store::free_cost(size));
  }
  alloc.free(static_cast<void*>(pages_), pages() * sizeof(char*));
  store::spend(budget, store::free_cost(pages() * sizeof(char*)));
  return false;
}

}  // namespace guccho::bloom
