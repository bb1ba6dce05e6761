// A best-first search on one level of the graph after another. The graph may change between its calls.
#pragma once

#include <functional>

#include "node/search/vectors/graph.h"
#include "node/search/vectors/visited_set.h"

namespace guccho::search::vectors {

class Walk {
 public:
  // A rejected vertex stays out of the beam, but its edges are followed. An empty filter accepts all.
  using Filter = std::function<bool(VertexId)>;
  static constexpr size_t kWidestBeam = 4096;

  explicit Walk(const Graph& graph) : graph_(graph), store_(graph.store()) {}

  // The beam keeps `width` vertices on the lowest `wide_levels` levels, and one above. The graph must not be empty.
  void start(const void* query, size_t width, size_t wide_levels);
  // Computes a bounded number of distances, and returns its cost. The filter applies to level 0.
  size_t advance(const Filter& filter);
  bool level_done() const {
    return seed_.id == kNoVertex && measured_ == visited() &&
           (frontier_.empty() || frontier_.front().distance > radius());
  }
  // After level_done(): continues on the next lower level.
  void descend();
  // Whether a vertex that the walk needed has left the graph. The walk must then start again.
  bool is_lost() const { return lost_; }

  size_t level() const { return level_; }
  size_t visited() const { return visited_.members().size(); }
  // In no order. Some of these vertices may no longer exist.
  const std::vector<Candidate>& beam() const { return beam_; }
  bool beam_is_full() const { return beam_.size() == (level_ < wide_levels_ ? width_ : 1); }
  double radius() const { return beam_is_full() ? beam_.front().distance : HUGE_VAL; }

 private:
  void enter(size_t level, Handle seed);
  void expand();
  void consider(VertexId id, double distance, const Filter& filter);

  const Graph& graph_;
  const Store& store_;
  const void* query_ = nullptr;
  size_t width_ = 0;
  size_t wide_levels_ = 0;
  size_t level_ = 0;
  Handle seed_;  // the first vertex of this level, until it is visited
  bool lost_ = false;
  VisitedSet visited_;
  size_t measured_ = 0;              // visited vertices from this position on have no distance yet
  std::vector<Candidate> frontier_;  // a heap with the nearest first
  std::vector<Candidate> beam_;      // a heap with the farthest first
};

}  // namespace guccho::search::vectors
