// A cuckoo filter, a count-min sketch, a Top-K list or a t-digest in memory: a few numbers, and an array of bytes.
// Commands change it through an Editor (editor.h), so the four types share their undo and their snapshot walk.
//
// The array lies in pages. A page is allocated at its first write, so a big sketch is made at once.
#pragma once

#include <algorithm>
#include <array>
#include <cstring>
#include <string>
#include <string_view>

#include "node/store/entry.h"
#include "node/store/structure.h"

namespace guccho::sketches {

inline constexpr uint64_t kPageBytes = 4096;

constexpr uint64_t pages_for(uint64_t bytes) {
  return (bytes + kPageBytes - 1) / kPageBytes;
}
// The last page of an array may be shorter.
constexpr size_t size_of_page(uint64_t array_bytes, uint64_t page) {
  return std::min(kPageBytes, array_bytes - page * kPageBytes);
}
inline bool is_all_zero(std::string_view bytes) {
  return bytes.empty() || (bytes.front() == 0 && bytes.substr(1) == bytes.substr(0, bytes.size() - 1));
}
template <class Range>
std::string_view as_text(const Range& values) {
  return {reinterpret_cast<const char*>(std::data(values)), std::size(values) * sizeof(*std::data(values))};
}

// Holds the struct with a type's dimensions and counts.
class Head {
 public:
  template <class Shape>
  static Head of(const Shape& shape) {
    static_assert(std::is_trivially_copyable_v<Shape> && sizeof shape <= sizeof bytes_);
    Head head;
    std::memcpy(head.bytes_.data(), &shape, sizeof shape);
    return head;
  }
  template <class Shape>
  Shape as() const {
    Shape shape;
    std::memcpy(static_cast<void*>(&shape), bytes_.data(), sizeof shape);
    return shape;
  }

 private:
  alignas(uint64_t) std::array<char, 56> bytes_{};
};

class Sketch final : public store::Structure {
 public:
  // The array is empty.
  static Sketch* make(const Head& head, store::SlabAllocator& alloc);
  // The memory of a sketch that has no page yet.
  static size_t bytes_without_pages(uint64_t size);

  const Head& head() const { return head_; }
  uint64_t size() const { return size_; }
  // The bytes of the pages that were never written.
  uint64_t missing_bytes() const { return size_ - written_bytes_; }
  uint64_t written_pages() const { return pages_for(written_bytes_); }
  // Empty if the page was never written, which means that all its bytes are zero.
  std::string_view page(uint64_t index) const {
    return pages_[index] != nullptr ? std::string_view(pages_[index], size_of_page(size_, index)) : "";
  }
  // `offset` is a multiple of the value's size, so the value lies within one page.
  template <class Value>
  Value get(uint64_t offset) const {
    static_assert(kPageBytes % sizeof(Value) == 0);
    Value value{};
    if (const char* bytes = pages_[offset / kPageBytes])
      std::memcpy(static_cast<void*>(&value), bytes + offset % kPageBytes, sizeof value);
    return value;
  }
  void read(uint64_t offset, uint64_t length, void* out) const;
  std::string read(uint64_t offset, uint64_t length) const;
  // The most memory that writes to so many pages can take, with the copies that a snapshot keeps.
  uint64_t growth_for(uint64_t pages) const {
    return std::min(walk() != nullptr ? size_ : missing_bytes(), pages * kPageBytes);
  }

  size_t elements() const override;
  size_t bytes() const override { return bytes_without_pages(size_) + page_footprints_; }
  Structure* copy(store::SlabAllocator& alloc) const override;
  bool drain(size_t& budget, store::SlabAllocator& alloc) override;
  void defragment(const Move& move, store::SlabAllocator& alloc) override;

 private:
  friend class Editor;

  explicit Sketch(const Head& head) : head_(head) {}
  // Allocates the page if it is missing.
  char* writable_page(uint64_t index, store::SlabAllocator& alloc);
  void drop_page(uint64_t index, store::SlabAllocator& alloc);
  // New bytes are zero.
  void resize(uint64_t size, store::SlabAllocator& alloc);

  Head head_;
  char** pages_ = nullptr;
  uint64_t size_ = 0;
  uint64_t written_bytes_ = 0;
  size_t page_footprints_ = 0;
  uint64_t drained_pages_ = 0;
};

inline Sketch& sketch_of(const store::Entry& entry) {
  return *static_cast<Sketch*>(entry.external().structure());
}

}  // namespace guccho::sketches
