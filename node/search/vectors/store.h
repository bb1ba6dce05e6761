// Owns the blocks of all vertices, and knows the vertices of each document.
#pragma once

#include "node/search/vectors/pages.h"
#include "node/search/vectors/space.h"
#include "node/search/vectors/vertex.h"

namespace guccho::search::vectors {

class Store {
 public:
  static constexpr size_t kRememberedWrites = 2048;

  Store(const VectorOptions& options, std::pmr::memory_resource* memory);
  ~Store();

  const Space& space() const { return space_; }
  size_t vertices() const { return blocks_.size() - free_ids_.size(); }
  size_t id_limit() const { return blocks_.size(); }

  VertexId allocate(const PreparedVector& vector, DocumentId owner, uint8_t levels);
  void free(VertexId id);
  bool free_step(size_t& budget);

  const void* vector(VertexId id) const { return blocks_[id]; }
  Vertex& vertex(VertexId id) { return part<Vertex>(id, space_.bytes()); }
  const Vertex& vertex(VertexId id) const { return part<Vertex>(id, space_.bytes()); }
  Layer& layer(VertexId id, size_t level) { return part<Layer>(id, layer_offset(level)); }
  const Layer& layer(VertexId id, size_t level) const { return part<Layer>(id, layer_offset(level)); }
  bool is_on_level(VertexId id, size_t level) const {
    return blocks_[id] != nullptr && level < vertex(id).joined_levels;
  }
  Handle handle(VertexId id) const { return {id, vertex(id).serial}; }
  bool exists(Handle handle) const {
    return blocks_[handle.id] != nullptr && vertex(handle.id).serial == handle.serial;
  }

  size_t usual_vertex_bytes() const { return block_bytes(1); }
  size_t documents() const { return document_count_; }
  VertexId first_vertex(DocumentId id) const { return documents_.value_or_default(id).first_vertex; }
  // The document must have a vector.
  double least_distance(DocumentId id, const void* query, size_t& cost) const;

  // Writes are numbered, so that a search can tell what has changed since its last step.
  void record_write(DocumentId id, VertexId first);
  uint64_t writes() const { return writes_; }
  DocumentId document_of_write(uint64_t number) const { return recent_writes_[number % kRememberedWrites]; }
  // Changes with each write to the document.
  uint32_t version(DocumentId id) const { return documents_[id].version; }

 private:
  struct DocumentEntry {
    VertexId first_vertex = kNoVertex;
    uint32_t version = 0;
  };

  template <class T>
  T& part(VertexId id, size_t offset) const {
    return *reinterpret_cast<T*>(blocks_[id] + offset);
  }
  size_t capacity(size_t level) const { return space_.options().m * (level == 0 ? 2 : 1); }
  size_t layer_offset(size_t level) const {
    const size_t below = level == 0 ? 0 : Layer::bytes(capacity(0)) + (level - 1) * Layer::bytes(capacity(1));
    return space_.bytes() + sizeof(Vertex) + below;
  }
  // The slab allocator aligns such sizes to cache lines.
  size_t block_bytes(size_t levels) const { return PreparedVector::padded(layer_offset(levels)); }
  void free_block(VertexId id);

  Space space_;
  std::pmr::memory_resource* memory_;
  PagedStack<std::byte*> blocks_;
  PagedStack<VertexId> free_ids_;
  SparseArray<DocumentEntry> documents_;
  SparseArray<DocumentId> recent_writes_;
  size_t document_count_ = 0;
  uint64_t writes_ = 0;
  uint32_t next_serial_ = 0;
};

}  // namespace guccho::search::vectors
