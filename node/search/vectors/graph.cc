// Keeps the graph's lists consistent: edges and their sources, the rings of levels, twins and pending vertices.
#include "node/search/vectors/graph.h"

namespace guccho::search::vectors {
namespace {

void enter_ring(VertexId id, VertexId previous, const auto& links_of) {
  const VertexId next = std::exchange(links_of(previous).next, id);
  links_of(next).previous = id;
  links_of(id) = {previous, next};
}

// Returns the next vertex, which is `id` if it was alone.
VertexId leave_ring(VertexId id, const auto& links_of) {
  const ListLinks links = links_of(id);
  links_of(links.previous).next = links.next;
  links_of(links.next).previous = links.previous;
  return links.next;
}

auto twin_ring(Store& store) {
  return [&store](VertexId id) -> ListLinks& { return store.vertex(id).twins; };
}

auto level_ring(Store& store, size_t level) {
  return [&store, level](VertexId id) -> ListLinks& { return store.layer(id, level).ring; };
}

}  // namespace

VertexId Graph::add(const PreparedVector& vector, DocumentId owner) {
  if (store_.space().options().algorithm == Algorithm::kFlat) return store_.allocate(vector, owner, 0);
  const VertexId id = store_.allocate(vector, owner, draw_levels());
  mark_pending(id);
  return id;
}

uint8_t Graph::draw_levels() {
  const uint32_t thinning = std::max(store_.space().options().m, 2U);
  uint8_t levels = 1;
  while (levels < kMostLevels && rng_.below(thinning) == 0) ++levels;
  return levels;
}

void Graph::release(VertexId id) {
  if (store_.vertex(id).joined_levels > 0) {
    store_.vertex(id).owner = kNoOwner;
    retire_if_unused(id);
    return;
  }
  clear_pending(id);
  if (const VertexId twin = leave_ring(id, twin_ring(store_)); twin != id) retire_if_unused(twin);
  store_.free(id);
}

void Graph::retire_if_unused(VertexId id) {
  Vertex& vertex = store_.vertex(id);
  if (vertex.owner != kNoOwner || vertex.twins.next != id) return;
  clear_pending(id);
  vertex.retired = true;
  retired_.push(id);
}

void Graph::mark_pending(VertexId id) {
  Vertex& vertex = store_.vertex(id);
  if (vertex.retired || vertex.is_pending()) return;
  vertex.pending_position = pending_.size();
  pending_.push(id);
}

void Graph::clear_pending(VertexId id) {
  Vertex& vertex = store_.vertex(id);
  if (!vertex.is_pending()) return;
  pending_.write(vertex.pending_position, pending_.top());
  store_.vertex(pending_.pop()).pending_position = vertex.pending_position;
  vertex.pending_position = Vertex::kNotPending;
}

void Graph::add_twin(VertexId id, VertexId original) {
  enter_ring(id, original, twin_ring(store_));
}

void Graph::join_level(VertexId id, VertexId nearest) {
  const size_t level = store_.vertex(id).joined_levels++;
  if (nearest == kNoVertex) {
    entry_ = id;
  } else {
    enter_ring(id, nearest, level_ring(store_, level));
  }
}

void Graph::leave_level(VertexId id) {
  const size_t level = --store_.vertex(id).joined_levels;
  const VertexId next = leave_ring(id, level_ring(store_, level));
  if (entry_ == id) entry_ = next == id && level == 0 ? kNoVertex : next;
}

ListLinks& Graph::source_links(VertexId source, VertexId target, size_t level) {
  Layer& layer = store_.layer(source, level);
  return layer.source_links()[layer.position_of(target)];
}

void Graph::connect(VertexId source, VertexId target, size_t level) {
  const VertexId next = std::exchange(store_.layer(target, level).first_source, source);
  if (next != kNoVertex) source_links(next, target, level).previous = source;
  Layer& layer = store_.layer(source, level);
  ++layer.degree;
  layer.targets().back() = target;
  layer.source_links().back() = {kNoVertex, next};
}

void Graph::disconnect(VertexId source, VertexId target, size_t level) {
  Layer& layer = store_.layer(source, level);
  const size_t position = layer.position_of(target);
  const ListLinks links = layer.source_links()[position];
  if (links.next != kNoVertex) source_links(links.next, target, level).previous = links.previous;
  if (links.previous != kNoVertex) {
    source_links(links.previous, target, level).next = links.next;
  } else {
    store_.layer(target, level).first_source = links.next;
  }
  layer.targets()[position] = layer.targets().back();
  layer.source_links()[position] = layer.source_links().back();
  --layer.degree;
}

bool Graph::has_other_source(VertexId target, VertexId source, size_t level) {
  const VertexId first = store_.layer(target, level).first_source;
  return (first == source ? source_links(source, target, level).next : first) != kNoVertex;
}

}  // namespace guccho::search::vectors
