// An array in the memory of a keyspace. It remembers no allocator, since a value can move to another keyspace.
#pragma once

#include <cstring>
#include <span>

#include "node/store/structure.h"

namespace guccho::series {

template <class T>
class SlabArray {
  static_assert(std::is_trivially_copyable_v<T>);

 public:
  std::span<T> items() const { return {items_, size_}; }
  size_t size() const { return size_; }
  size_t footprint() const { return capacity_ == 0 ? 0 : store::SlabAllocator::footprint(capacity_ * sizeof(T)); }

  // Keeps the items that fit. The new ones have no value yet.
  void resize(size_t size, store::SlabAllocator& alloc) {
    if (size > capacity_) {
      set_capacity(std::max(size, size_t{capacity_} * (footprint() < kLarge ? 8 : 5) / 4), alloc);
    } else if (size <= capacity_ / 4) {
      set_capacity(size, alloc);
    }
    size_ = static_cast<uint32_t>(size);
  }
  void push_back(const T& item, store::SlabAllocator& alloc) {
    size_ < capacity_ ? void(++size_) : resize(size_ + 1, alloc);
    items_[size_ - 1] = item;
  }
  // Keeps the memory.
  void clear() { size_ = 0; }
  // `bytes` are those of whole items, and lie elsewhere.
  void assign(std::span<const std::byte> bytes, store::SlabAllocator& alloc) {
    resize(bytes.size() / sizeof(T), alloc);
    if (size_ != 0) std::memcpy(static_cast<void*>(items_), bytes.data(), bytes.size());
  }
  // Replaces the items from `first` up to `end` by `count` items without a value.
  void open_gap(size_t first, size_t end, size_t count, store::SlabAllocator& alloc) {
    if (first + count == end) return;
    const size_t behind = size_ - end;
    const size_t size = first + count + behind;
    if (size > size_) resize(size, alloc);
    std::memmove(items_ + first + count, items_ + end, behind * sizeof(T));
    if (size < size_) resize(size, alloc);
  }
  void defragment(const store::Structure::Move& move) {
    if (capacity_ != 0) items_ = static_cast<T*>(move(items_, capacity_ * sizeof(T)));
  }

 private:
  // From this size on, it grows by a quarter.
  static constexpr size_t kLarge = 4096;

  void set_capacity(size_t capacity, store::SlabAllocator& alloc) {
    if (capacity == capacity_) return;
    if (capacity == 0) {
      alloc.free(std::exchange(items_, nullptr), capacity_ * sizeof(T));
    } else {
      items_ = static_cast<T*>(capacity_ == 0 ? alloc.allocate(capacity * sizeof(T))
                                              : alloc.reallocate(items_, capacity_ * sizeof(T), capacity * sizeof(T)));
    }
    capacity_ = static_cast<uint32_t>(capacity);
  }

  T* items_ = nullptr;
  uint32_t size_ = 0;
  uint32_t capacity_ = 0;
};

}  // namespace guccho::series
