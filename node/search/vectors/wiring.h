// A stack of planned changes to edges, which it carries out in steps.
#pragma once

#include "node/search/vectors/graph.h"
#include "node/search/vectors/selection.h"

namespace guccho::search::vectors {

// No vertex may leave the graph until it is idle.
class Wiring {
 public:
  explicit Wiring(Graph& graph) : graph_(graph), store_(graph.store()), selection_(store_) {}

  // Gives the vertex up to `limit` further neighbors, with edges in both directions. The vertex joins the level if
  // it is not there yet. The last plan runs first.
  void plan_extension(VertexId vertex, size_t level, std::vector<Candidate> candidates, size_t limit);
  // Returns its cost.
  size_t advance();
  bool idle() const { return state_ == State::kBetweenPlans && edges_.empty() && extensions_.empty(); }
  void cancel();

 private:
  enum class State : uint8_t { kBetweenPlans, kExtending, kPruning };
  struct Extension {
    VertexId vertex;
    size_t level;
    std::vector<Candidate> candidates;
    size_t limit;
  };
  struct Edge {
    VertexId source;
    VertexId target;
  };

  void start_extension();
  void finish_extension();
  void add_edge();
  void finish_pruning();

  Graph& graph_;
  Store& store_;
  Selection selection_;
  State state_ = State::kBetweenPlans;
  std::vector<Extension> extensions_;
  size_t level_ = 0;
  std::vector<Edge> edges_;  // to be added on that level
};

}  // namespace guccho::search::vectors
