// An array and a stack in small pages, so that growth copies no element.
#pragma once

#include <array>
#include <memory_resource>
#include <vector>

#include "node/store/slab.h"

namespace guccho::search::vectors {

using store::spend;

// A page exists from its first write on.
template <class T>
class SparseArray {
 public:
  explicit SparseArray(std::pmr::memory_resource* memory) : pages_(memory) {}
  ~SparseArray() { truncate(0); }
  SparseArray(const SparseArray&) = delete;
  SparseArray& operator=(const SparseArray&) = delete;

  // The element must have been written.
  const T& operator[](size_t i) const { return (*pages_[i / kPageSize])[i % kPageSize]; }
  T value_or_default(size_t i) const {
    return i / kPageSize < pages_.size() && pages_[i / kPageSize] ? (*this)[i] : T{};
  }
  void write(size_t i, T value) {
    if (i / kPageSize >= pages_.size()) pages_.resize(i / kPageSize + 1);
    Page*& page = pages_[i / kPageSize];
    if (page == nullptr) page = pages_.get_allocator().template new_object<Page>();
    (*page)[i % kPageSize] = value;
  }

  void truncate(size_t size) {
    while (pages_.size() * kPageSize >= size + kPageSize) free_last_page();
  }
  bool free_step(size_t& budget) {
    for (; !pages_.empty() && budget > 0; spend(budget, kPageFreeCost)) free_last_page();
    return pages_.empty();
  }

 private:
  static constexpr size_t kPageSize = 128;
  static constexpr size_t kPageFreeCost = 30;
  using Page = std::array<T, kPageSize>;

  void free_last_page() {
    if (pages_.back() != nullptr) pages_.get_allocator().delete_object(pages_.back());
    pages_.pop_back();
  }

  std::pmr::vector<Page*> pages_;
};

template <class T>
class PagedStack : private SparseArray<T> {
 public:
  using SparseArray<T>::SparseArray;
  using SparseArray<T>::operator[];
  using SparseArray<T>::write;
  using SparseArray<T>::free_step;

  size_t size() const { return size_; }
  bool empty() const { return size_ == 0; }
  T top() const { return (*this)[size_ - 1]; }
  void push(T value) { write(size_++, value); }
  T pop() {
    T value = top();
    this->truncate(size_--);  // keeps room for the next push
    return value;
  }

 private:
  size_t size_ = 0;
};

}  // namespace guccho::search::vectors
