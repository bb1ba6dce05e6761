// The block of one vector: its elements, a Vertex, and a Layer with its edges for each level of the graph.
#pragma once

#include <algorithm>

#include "node/search/schema/document.h"

namespace guccho::search::vectors {

using VertexId = uint32_t;
inline constexpr VertexId kNoVertex = UINT32_MAX;
inline constexpr DocumentId kNoOwner = UINT32_MAX;

// IDs are used again, so work that spans steps remembers the serial number too.
struct Handle {
  VertexId id = kNoVertex;
  uint32_t serial = 0;
};

struct Candidate {
  double distance = 0;
  Handle vertex;

  friend bool operator<(const Candidate& a, const Candidate& b) { return a.distance < b.distance; }
  friend bool operator>(const Candidate& a, const Candidate& b) { return b < a; }
};

struct ListLinks {
  VertexId previous = kNoVertex;
  VertexId next = kNoVertex;
};

struct Vertex {
  static constexpr uint32_t kNotPending = UINT32_MAX;

  uint32_t serial = 0;
  DocumentId owner = kNoOwner;
  VertexId next_of_owner = kNoVertex;
  uint32_t pending_position = kNotPending;
  ListLinks twins;  // a ring of vertices with equal vectors, of which one is in the graph
  uint8_t levels = 0;
  uint8_t joined_levels = 0;
  bool retired = false;

  bool is_pending() const { return pending_position != kNotPending; }
};

// Two arrays of `capacity` elements follow it: the edges' targets, and their links in each target's list of sources.
struct Layer {
  uint16_t capacity = 0;
  uint16_t degree = 0;
  VertexId first_source = kNoVertex;
  ListLinks ring;

  static constexpr size_t bytes(size_t edges) { return sizeof(Layer) + edges * (sizeof(VertexId) + sizeof(ListLinks)); }

  std::span<VertexId> targets() { return {reinterpret_cast<VertexId*>(this + 1), degree}; }
  std::span<const VertexId> targets() const { return {reinterpret_cast<const VertexId*>(this + 1), degree}; }
  std::span<ListLinks> source_links() { return {reinterpret_cast<ListLinks*>(targets().data() + capacity), degree}; }

  size_t position_of(VertexId target) const { return std::ranges::find(targets(), target) - targets().begin(); }
  bool leads_to(VertexId target) const { return position_of(target) < degree; }
  bool is_full() const { return degree == capacity; }
};

}  // namespace guccho::search::vectors
