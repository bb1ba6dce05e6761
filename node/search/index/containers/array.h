// A growing and shrinking array that is itself trivially copyable, so that arrays of arrays move by memmove.
#pragma once

#include <algorithm>
#include <cstdint>
#include <memory_resource>
#include <span>

namespace guccho::search::indexing {

using Memory = std::pmr::memory_resource;

// It does not store its memory resource, so its owner must call clear().
template <class T>
class Array {
 public:
  static_assert(std::is_trivially_copyable_v<T>);

  size_t size() const { return size_; }
  bool empty() const { return size_ == 0; }
  T* begin() const { return data_; }
  T* end() const { return data_ + size_; }
  T& back() const { return data_[size_ - 1]; }
  T& operator[](size_t place) const { return data_[place]; }

  void insert(Memory& memory, size_t place, T item) {
    if (size_ == capacity_) reallocate(memory, size_ + size_ / 4 + kLeastGrowth);
    std::copy_backward(data_ + place, end(), end() + 1);
    data_[place] = item;
    ++size_;
  }
  void append(Memory& memory, std::span<const T> items) {
    if (size_ + items.size() > capacity_) reallocate(memory, size_ + items.size());
    std::copy(items.begin(), items.end(), end());
    size_ += static_cast<uint32_t>(items.size());
  }
  void erase(Memory& memory, size_t place) {
    std::copy(data_ + place + 1, end(), data_ + place);
    truncate(memory, size_ - 1);
  }
  void truncate(Memory& memory, size_t size) {
    size_ = static_cast<uint32_t>(size);
    if (size <= capacity_ / 2) reallocate(memory, size + size / 4);
  }
  void clear(Memory& memory) { truncate(memory, 0); }

 private:
  static constexpr size_t kLeastGrowth = sizeof(T) <= 8 ? 4 : 1;

  void reallocate(Memory& memory, size_t capacity) {
    std::pmr::polymorphic_allocator<T> allocator(&memory);
    T* data = nullptr;
    if (capacity > 0) {
      data = allocator.allocate(capacity);
      std::copy(begin(), end(), data);
    }
    if (data_ != nullptr) allocator.deallocate(data_, capacity_);
    data_ = data;
    capacity_ = static_cast<uint32_t>(capacity);
  }

  T* data_ = nullptr;
  uint32_t size_ = 0;
  uint32_t capacity_ = 0;
};

}  // namespace guccho::search::indexing
