// Links pending vertices into the graph and unlinks retired ones, one vertex at a time and in steps.
#pragma once

#include "node/search/vectors/walk.h"
#include "node/search/vectors/wiring.h"

namespace guccho::search::vectors {

class Builder {
 public:
  explicit Builder(Graph& graph) : graph_(graph), store_(graph.store()), walk_(graph), wiring_(graph) {}

  // Returns true when nothing is left to do.
  bool work(size_t& budget);
  // Whether it works on a vertex that the graph no longer counts.
  bool is_unlinking() const { return phase_ == Phase::kUnlinking; }

 private:
  enum class Phase : uint8_t { kIdle, kWalking, kLinking, kUnlinking };

  bool take_next_vertex();
  size_t advance();
  void start_linking(VertexId id);
  void finish_level();
  VertexId find_original() const;
  size_t unlink_one_edge();
  void repair(VertexId id, size_t level);

  Graph& graph_;
  Store& store_;
  Walk walk_;
  Wiring wiring_;
  Phase phase_ = Phase::kIdle;
  Handle vertex_;
};

}  // namespace guccho::search::vectors
