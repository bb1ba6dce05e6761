// A sorted sequence in small blocks under one directory. A change moves the items of at most two blocks.
#pragma once

#include "node/search/index/containers/array.h"
#include "node/search/index/containers/budget.h"

namespace guccho::search::indexing {

// It does not store its memory resource, so its owner must call free_step() until that returns true.
template <class T>
class SortedSet {
  struct Block {
    Array<T> items;  // never empty
    T last;          // a copy, so that a search reads only one block
  };

 public:
  // It is valid until the set changes.
  class Cursor {
   public:
    Cursor() = default;

    bool at_end() const { return block_ == end_; }
    const T& operator*() const { return block_->items[place_]; }
    const T* operator->() const { return &**this; }

    void next() {
      if (++place_ < block_->items.size()) return;
      ++block_;
      place_ = 0;
    }

    // `before` is true for the items up to some place, and false for the rest.
    template <class Before>
    void skip_while(Before before) {
      if (at_end()) return;
      if (before(block_->last)) {
        block_ = std::partition_point(block_ + 1, end_, [&](const Block& block) { return before(block.last); });
        place_ = 0;
        if (at_end()) return;
      }
      const Array<T>& items = block_->items;
      place_ = static_cast<size_t>(std::partition_point(items.begin() + place_, items.end(), before) - items.begin());
    }

   private:
    friend SortedSet;
    explicit Cursor(const Array<Block>& blocks) : block_(blocks.begin()), end_(blocks.end()) {}

    Block* block_ = nullptr;
    Block* end_ = nullptr;
    size_t place_ = 0;
  };

  size_t size() const { return size_; }
  Cursor first() const { return Cursor(blocks_); }
  Cursor lower_bound(const T& item) const {
    Cursor cursor = first();
    cursor.skip_while([&](const T& other) { return other < item; });
    return cursor;
  }

  void insert(Memory& memory, T item) { insert_at(memory, lower_bound(item), item); }
  // The set must have the item.
  void erase(Memory& memory, T item) { erase_at(memory, lower_bound(item)); }

  void insert_at(Memory& memory, Cursor cursor, T item) {
    ++size_;
    if (cursor.at_end()) return append(memory, item);
    cursor.block_->items.insert(memory, cursor.place_, item);
    if (cursor.block_->items.size() > kBlockItems) split(memory, block_of(cursor));
  }

  // The item must sort at the same place.
  void replace_at(Cursor cursor, T item) {
    cursor.block_->items[cursor.place_] = item;
    cursor.block_->last = cursor.block_->items.back();
  }

  void erase_at(Memory& memory, Cursor cursor) {
    --size_;
    const size_t block = block_of(cursor);
    Array<T>& items = blocks_[block].items;
    items.erase(memory, cursor.place_);
    if (items.empty()) return blocks_.erase(memory, block);
    blocks_[block].last = items.back();
    if (block + 1 < blocks_.size()) merge_if_small(memory, block);
    if (block > 0) merge_if_small(memory, block - 1);
  }

  bool free_step(Memory& memory, Budget& budget) {
    for (; !blocks_.empty() && !budget.exhausted(); budget.spend(2 * kCacheMissCost)) {
      size_ -= blocks_.back().items.size();
      blocks_.back().items.clear(memory);
      blocks_.truncate(memory, blocks_.size() - 1);
    }
    return blocks_.empty();
  }

 private:
  static constexpr size_t kBlockItems = 256;

  size_t block_of(Cursor cursor) const { return static_cast<size_t>(cursor.block_ - blocks_.begin()); }

  // It splits no block, so ascending items fill their blocks.
  void append(Memory& memory, T item) {
    if (blocks_.empty() || blocks_.back().items.size() == kBlockItems) blocks_.insert(memory, blocks_.size(), {});
    Block& block = blocks_.back();
    block.items.insert(memory, block.items.size(), item);
    block.last = item;
  }

  void split(Memory& memory, size_t block) {
    Block& lower = blocks_[block];
    Block upper{.last = lower.last};
    upper.items.append(memory, {lower.items.begin() + kBlockItems / 2, lower.items.end()});
    lower.items.truncate(memory, kBlockItems / 2);
    lower.last = lower.items.back();
    blocks_.insert(memory, block + 1, upper);
  }

  void merge_if_small(Memory& memory, size_t block) {
    Block& lower = blocks_[block];
    Block& upper = blocks_[block + 1];
    if (lower.items.size() + upper.items.size() > kBlockItems / 2) return;
    lower.items.append(memory, {upper.items.begin(), upper.items.end()});
    lower.last = upper.last;
    upper.items.clear(memory);
    blocks_.erase(memory, block + 1);
  }

  Array<Block> blocks_;
  size_t size_ = 0;
};

}  // namespace guccho::search::indexing
