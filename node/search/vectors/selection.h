// Chooses a vertex's edges on one level, by the heuristic of Malkov and Yashunin: from the nearest on, a candidate is
// rejected if a chosen vertex is nearer to it than the vertex itself is. So the edges point in different directions.
#pragma once

#include "node/search/vectors/store.h"

namespace guccho::search::vectors {

class Selection {
 public:
  explicit Selection(const Store& store) : store_(store) {}

  // It ends after `limit` choices. No vertex that it knows may be freed before that.
  void start(VertexId vertex, size_t limit);
  // A NaN stands for a distance that is not known yet.
  void add_candidate(VertexId id, double distance) { entries_.push_back({distance, id, false}); }
  // Such a vertex is chosen in any case, and does not count for the limit.
  void add_fixed(VertexId id) { entries_.push_back({NAN, id, true}); }

  // Returns its cost.
  size_t advance();
  bool done() const { return decided_ == entries_.size() || choices_left_ == 0; }
  // Both are sorted by distance.
  std::span<const VertexId> chosen() const { return chosen_; }
  std::span<const VertexId> rejected() const { return rejected_; }

 private:
  struct Entry {
    double distance;
    VertexId id;
    bool fixed;
  };

  size_t measure();
  void compare_once();
  void decide(std::vector<VertexId>& list);

  const Store& store_;
  VertexId vertex_ = kNoVertex;
  size_t choices_left_ = 0;
  std::vector<Entry> entries_;
  size_t measured_ = 0;
  size_t decided_ = 0;
  size_t compared_ = 0;  // the number of chosen vertices that the current entry has passed
  std::vector<VertexId> chosen_;
  std::vector<VertexId> rejected_;
};

}  // namespace guccho::search::vectors
