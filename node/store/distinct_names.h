// Finds names again in a list that the caller keeps. It has one array of hashes and places, since a node for each name
// would cost more than the work that the caller does with the name.
#pragma once

#include <bit>
#include <cstdint>
#include <string_view>
#include <utility>
#include <vector>

#include "node/store/key.h"

namespace guccho::store {

class DistinctNames {
 public:
  explicit DistinctNames(size_t expected) : cells_(std::bit_ceil((2 * expected) + 2)) {}

  // The index of the name in the list. A new name gets the next index, and the caller must put it there.
  template <class NameAt>
  size_t index_of(std::string_view name, const NameAt& name_at) {
    return place_of(name, size_, name_at);
  }
  // The same for a list in which the caller chooses the places. A new name gets `place`.
  template <class NameAt>
  size_t place_of(std::string_view name, size_t place, const NameAt& name_at) {
    if (2 * size_ >= cells_.size()) grow();
    const auto hash = static_cast<uint32_t>(hash_bytes(name));
    size_t at = wrap(hash);
    for (; cells_[at].number != 0; at = wrap(at + 1)) {
      if (cells_[at].hash == hash && name_at(cells_[at].number - 1) == name) return cells_[at].number - 1;
    }
    cells_[at] = {.hash = hash, .number = static_cast<uint32_t>(place + 1)};
    ++size_;
    return place;
  }

 private:
  struct Cell {
    uint32_t hash = 0;
    uint32_t number = 0;  // the place plus one; 0 in a free cell
  };

  size_t wrap(size_t cell) const { return cell & (cells_.size() - 1); }
  void grow() {
    for (const Cell& cell : std::exchange(cells_, std::vector<Cell>(2 * cells_.size()))) {
      if (cell.number == 0) continue;
      size_t at = wrap(cell.hash);
      while (cells_[at].number != 0) at = wrap(at + 1);
      cells_[at] = cell;
    }
  }

  std::vector<Cell> cells_;
  size_t size_ = 0;
};

}  // namespace guccho::store
