// Allocates and frees the blocks of vertices.
#include "node/search/vectors/store.h"

namespace guccho::search::vectors {

Store::Store(const VectorOptions& options, std::pmr::memory_resource* memory)
    : space_(options),
      memory_(memory),
      blocks_(memory),
      free_ids_(memory),
      documents_(memory),
      recent_writes_(memory) {}

Store::~Store() {
  size_t unlimited = SIZE_MAX;
  free_step(unlimited);
}

VertexId Store::allocate(const PreparedVector& vector, DocumentId owner, uint8_t levels) {
  if (free_ids_.empty()) {
    free_ids_.push(blocks_.size());
    blocks_.push(nullptr);
  }
  const VertexId id = free_ids_.pop();
  auto* block = static_cast<std::byte*>(memory_->allocate(block_bytes(levels), alignof(double)));
  blocks_.write(id, block);
  std::memcpy(block, vector.data(), space_.bytes());
  vertex(id) = {.serial = next_serial_++, .owner = owner, .twins = {id, id}, .levels = levels};
  for (size_t level = 0; level < levels; ++level) {
    layer(id, level) = {.capacity = static_cast<uint16_t>(capacity(level)), .ring = {id, id}};
  }
  return id;
}

void Store::free(VertexId id) {
  free_block(id);
  free_ids_.push(id);
}

void Store::free_block(VertexId id) {
  memory_->deallocate(blocks_[id], block_bytes(vertex(id).levels), alignof(double));
  blocks_.write(id, nullptr);
}

bool Store::free_step(size_t& budget) {
  for (; !blocks_.empty() && budget > 0; blocks_.pop()) {
    if (blocks_.top() != nullptr) free_block(blocks_.size() - 1);
    spend(budget, 2 * space_.cost());
  }
  return blocks_.empty() && free_ids_.free_step(budget) && documents_.free_step(budget);
}

double Store::least_distance(DocumentId id, const void* query, size_t& cost) const {
  double least = HUGE_VAL;
  for (VertexId at = first_vertex(id); at != kNoVertex; at = vertex(at).next_of_owner) {
    least = std::min(least, space_.distance(query, vector(at)));
    cost += space_.cost();
  }
  return least;
}

void Store::record_write(DocumentId id, VertexId first) {
  const DocumentEntry old = documents_.value_or_default(id);
  if (old.first_vertex != kNoVertex) --document_count_;
  if (first != kNoVertex) ++document_count_;
  documents_.write(id, {first, old.version + 1});
  recent_writes_.write(writes_++ % kRememberedWrites, id);
}

}  // namespace guccho::search::vectors
