// The bits of one layer, in pages. A page is allocated at its first write, so a big filter is made at once, and its
// memory grows by ordinary writes.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string_view>

#include "node/store/structure.h"

namespace guccho::bloom {

inline constexpr uint64_t kPageBytes = 4096;

constexpr uint64_t pages_for(uint64_t bytes) {
  return (bytes + kPageBytes - 1) / kPageBytes;
}
// The last page of a bitmap may be shorter.
constexpr size_t size_of_page(uint64_t bitmap_bytes, uint64_t page) {
  return std::min(kPageBytes, bitmap_bytes - page * kPageBytes);
}
inline bool is_all_zero(std::string_view bytes) {
  return bytes.empty() || (bytes.front() == 0 && bytes.substr(1) == bytes.substr(0, bytes.size() - 1));
}

// Its owner frees it by drain().
class Bitmap {
 public:
  Bitmap(uint64_t size, store::SlabAllocator& alloc);

  uint64_t size() const { return size_; }
  uint64_t pages() const { return pages_for(size_); }
  // The bytes of the pages that were never written.
  uint64_t missing_bytes() const { return missing_bytes_; }
  size_t footprint() const { return footprint_; }
  static size_t footprint_when_empty(uint64_t size) {
    return store::SlabAllocator::footprint(pages_for(size) * sizeof(char*));
  }

  // Empty if the page was never written, which means that all its bytes are zero.
  std::string_view page(uint64_t index) const {
    return pages_[index] != nullptr ? std::string_view(pages_[index], size_of_page(size_, index)) : "";
  }
  uint8_t byte(uint64_t offset) const {
    const char* page = pages_[offset / kPageBytes];
    return page != nullptr ? static_cast<uint8_t>(page[offset % kPageBytes]) : 0;
  }
  // The result is valid up to the end of its page.
  char* writable(uint64_t offset, store::SlabAllocator& alloc) {
    const uint64_t index = offset / kPageBytes;
    if (pages_[index] == nullptr) add_page(index, alloc);
    return pages_[index] + offset % kPageBytes;
  }

  // The page exists.
  void free_page(uint64_t index, store::SlabAllocator& alloc);

  void defragment(const store::Structure::Move& move);
  // Frees pages until `budget` is used up. Returns false once all is freed.
  bool drain(size_t& budget, store::SlabAllocator& alloc);

 private:
  void add_page(uint64_t index, store::SlabAllocator& alloc);

  char** pages_;
  uint64_t size_;
  uint64_t missing_bytes_;
  size_t footprint_;
  uint64_t drained_pages_ = 0;
};

}  // namespace guccho::bloom
