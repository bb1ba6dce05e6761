// The vertices that a walk has seen. It clears in a time that depends only on their number.
#pragma once

#include "node/search/vectors/vertex.h"

namespace guccho::search::vectors {

class VisitedSet {
 public:
  VisitedSet() { members_.reserve(kUsualSize); }

  void cover(size_t id_limit) {
    if (words_.size() <= id_limit / 64) words_.resize(id_limit / 64 + 1);
  }
  void insert(VertexId id) {
    const uint64_t bit = uint64_t{1} << (id % 64);
    if ((words_[id / 64] & bit) != 0) return;
    words_[id / 64] |= bit;
    members_.push_back(id);
  }
  void clear() {
    for (const VertexId id : members_) words_[id / 64] = 0;
    members_.clear();
  }
  // In the order of insertion.
  std::span<const VertexId> members() const { return members_; }

 private:
  static constexpr size_t kUsualSize = 1024;

  std::vector<uint64_t> words_;
  std::vector<VertexId> members_;
};

}  // namespace guccho::search::vectors
