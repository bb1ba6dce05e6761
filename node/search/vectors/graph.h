// The edges of the HNSW graph, and the vertices that wait to enter or leave it. It computes no distances.
#pragma once

#include "node/base/random.h"
#include "node/search/vectors/store.h"

namespace guccho::search::vectors {

class Graph {
 public:
  static constexpr uint8_t kMostLevels = 16;

  Graph(Store& store, std::pmr::memory_resource* memory) : store_(store), pending_(memory), retired_(memory) {}

  Store& store() { return store_; }
  const Store& store() const { return store_; }
  // A vertex of the top level, or kNoVertex.
  VertexId entry() const { return entry_; }

  // In a FLAT field the new vertex has no level and is not pending.
  VertexId add(const PreparedVector& vector, DocumentId owner);
  // Frees the vertex, or retires it if it is in the graph.
  void release(VertexId id);

  // A vertex only moves toward position 0, so a scan from the top misses none that stays pending.
  const PagedStack<VertexId>& pending() const { return pending_; }
  void mark_pending(VertexId id);
  void clear_pending(VertexId id);
  size_t retired() const { return retired_.size(); }
  VertexId take_retired() { return retired_.pop(); }

  void add_twin(VertexId id, VertexId original);
  // Adds the vertex to the ring of its next level. `nearest` is kNoVertex if that level is empty.
  void join_level(VertexId id, VertexId nearest);
  // Takes the vertex off its highest level, where it must have no edges left.
  void leave_level(VertexId id);

  void connect(VertexId source, VertexId target, size_t level);
  void disconnect(VertexId source, VertexId target, size_t level);
  bool has_other_source(VertexId target, VertexId source, size_t level);

  bool free_step(size_t& budget) { return pending_.free_step(budget) && retired_.free_step(budget); }

 private:
  uint8_t draw_levels();
  void retire_if_unused(VertexId id);
  ListLinks& source_links(VertexId source, VertexId target, size_t level);

  Store& store_;
  PagedStack<VertexId> pending_;
  PagedStack<VertexId> retired_;
  VertexId entry_ = kNoVertex;
  Rng rng_{0};
};

}  // namespace guccho::search::vectors
