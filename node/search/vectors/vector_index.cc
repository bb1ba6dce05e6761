// Turns the writes of documents into vertices, and starts searches and the builder.
#include "node/search/vectors/vector_index.h"

#include "node/search/vectors/builder.h"
#include "node/search/vectors/graph_search.h"

namespace guccho::search {

using vectors::kNoVertex;

VectorIndex::VectorIndex(const VectorOptions& options, std::pmr::memory_resource* memory)
    : store_(std::make_unique<vectors::Store>(options, memory)),
      graph_(std::make_unique<vectors::Graph>(*store_, memory)) {}

VectorIndex::~VectorIndex() = default;

void VectorIndex::set(DocumentId id, std::span<const std::string_view> raw_vectors) {
  vectors::VertexId first = store_->first_vertex(id);
  vectors::VertexId* link = &first;
  bool changed = false;
  const auto release_at_link = [&] {
    graph_->release(std::exchange(*link, store_->vertex(*link).next_of_owner));
    changed = true;
  };
  for (const std::string_view raw : raw_vectors) {
    const PreparedVector vector = prepare(raw);
    if (*link == kNoVertex || !store_->space().equal(vector.data(), store_->vector(*link))) {
      if (*link != kNoVertex) release_at_link();
      const vectors::VertexId added = graph_->add(vector, id);
      store_->vertex(added).next_of_owner = std::exchange(*link, added);
      changed = true;
    }
    link = &store_->vertex(*link).next_of_owner;
  }
  while (*link != kNoVertex) release_at_link();
  if (changed) store_->record_write(id, first);
  if (backlog() == 0) builder_.reset();
}

bool VectorIndex::contains(DocumentId id) const {
  return store_->first_vertex(id) != kNoVertex;
}

size_t VectorIndex::size() const {
  return store_->documents();
}

size_t VectorIndex::backlog() const {
  return graph_->pending().size() + graph_->retired() + (builder_ && builder_->is_unlinking() ? 1 : 0);
}

size_t VectorIndex::retired_bytes() const {
  return graph_->retired() * store_->usual_vertex_bytes();
}

void VectorIndex::work(size_t& budget) {
  if (backlog() == 0) return;
  if (!builder_) builder_ = std::make_unique<vectors::Builder>(*graph_);
  if (builder_->work(budget)) builder_.reset();
}

PreparedVector VectorIndex::prepare(std::string_view raw_vector) const {
  return store_->space().prepare(raw_vector);
}

std::optional<double> VectorIndex::distance(DocumentId id, const PreparedVector& query, size_t& budget) const {
  if (!contains(id)) return std::nullopt;
  size_t cost = 0;
  const double least = store_->least_distance(id, query.data(), cost);
  store::spend(budget, cost);
  return least;
}

std::unique_ptr<NearestSearch> VectorIndex::search(const PreparedVector& query, const NearestOptions& options) const {
  return std::make_unique<vectors::GraphSearch>(*graph_, query, options);
}

bool VectorIndex::free_step(size_t& budget) {
  return graph_->free_step(budget) && store_->free_step(budget);
}

}  // namespace guccho::search
