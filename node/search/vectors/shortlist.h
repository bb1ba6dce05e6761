// The nearest documents that a search has met so far.
#pragma once

#include "node/search/vectors/store.h"
#include "node/search/vectors/vector_index.h"

namespace guccho::search::vectors {

class Shortlist {
 public:
  static constexpr size_t kMostTies = 1024;

  // It keeps at least `size` documents, and those that tie with the last one.
  Shortlist(const Store& store, size_t size) : store_(store), size_(size) { entries_.reserve(size); }

  // A document may come twice, but with one distance for each of its versions. Returns the cost.
  size_t add(DocumentId id, double distance);
  bool has_too_many_ties() const { return too_many_ties_; }
  // The first k and their ties, of the documents that pass the filter and have not changed since they were added.
  std::vector<Neighbor> nearest(size_t k, const DocumentFilter& filter);

 private:
  struct Entry {
    double distance;
    DocumentId id;
    uint32_t version;

    friend auto operator<=>(const Entry&, const Entry&) = default;
  };

  void compact();

  const Store& store_;
  size_t size_;
  std::vector<Entry> entries_;
  double cutoff_ = HUGE_VAL;  // farther documents have been dropped, so no farther one may enter
  bool too_many_ties_ = false;
};

}  // namespace guccho::search::vectors
