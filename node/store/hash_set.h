// A set of hashes that only grows, in one array: 11 to 21 bytes a hash, and one allocation to free.
#pragma once

#include <algorithm>
#include <cstdint>
#include <utility>
#include <vector>

#include "node/base/prefetch.h"

namespace guccho::store {

class HashSet {
 public:
  bool empty() const { return size_ == 0 && !has_zero_; }
  bool contains(uint64_t hash) const { return hash == 0 ? has_zero_ : size_ != 0 && cells_[cell_of(hash)] == hash; }

  size_t bytes() const { return cells_.size() * sizeof(uint64_t); }

  void prefetch(uint64_t hash) const {
    if (size_ != 0) guccho::prefetch(&cells_[hash & (cells_.size() - 1)]);
  }

  void insert(uint64_t hash) {
    if (hash == 0) {
      has_zero_ = true;
      return;
    }
    if (size_ * 4 >= cells_.size() * 3) {
      const auto old = std::exchange(cells_, std::vector<uint64_t>(std::max<size_t>(8, cells_.size() * 2)));
      for (const uint64_t each : old) cells_[cell_of(each)] = each;
    }
    if (std::exchange(cells_[cell_of(hash)], hash) == 0) ++size_;
  }

 private:
  // Its own, or the free one where it belongs.
  size_t cell_of(uint64_t hash) const {
    size_t at = hash & (cells_.size() - 1);
    while (cells_[at] != hash && cells_[at] != 0) at = (at + 1) & (cells_.size() - 1);
    return at;
  }

  std::vector<uint64_t> cells_;  // 0: free
  uint32_t size_ = 0;
  bool has_zero_ = false;
};

}  // namespace guccho::store
