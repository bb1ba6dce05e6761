// Chunks, mappings, and the objects that come back from other threads.
#include "node/base/arena.h"

#include <cstring>
#include <iterator>
#include <new>

#include "node/base/pages.h"

namespace guccho {

void Arena::Returned::push(void* object) {
  void* next = pushed_.load(std::memory_order_relaxed);
  do {
    std::memcpy(object, static_cast<const void*>(&next), sizeof next);
  } while (!pushed_.compare_exchange_weak(next, object));
}

// The whole stack is taken at once, so no object can leave it and come back between a load and a swap.
void* Arena::Returned::pop() {
  void* object = taken_ != nullptr ? taken_ : pushed_.exchange(nullptr);
  if (object != nullptr) std::memcpy(static_cast<void*>(&taken_), object, sizeof taken_);
  has_taken_.store(taken_ != nullptr, std::memory_order_relaxed);
  return object;
}

Arena::~Arena() {
  for (const auto& [chunk, size] : chunks_) unmap(chunk, size);
}

void* Arena::map_chunk(size_t size) {
  void* chunk = map_aligned(size);
  if (chunk == nullptr) throw std::bad_alloc();
  chunks_.emplace_back(chunk, size);
  return chunk;
}

Arena& Arena::of(const void* object, size_t chunk_size) {
  const char* chunk = static_cast<const char*>(object) - (reinterpret_cast<uintptr_t>(object) & (chunk_size - 1));
  return **reinterpret_cast<Arena* const*>(chunk);
}

void Arena::add_mapping(const void* object, size_t length) {
  const std::lock_guard lock(mutex_);
  mappings_.emplace(object, length);
  lengths_.insert(length);
  mapped_bytes_.fetch_add(length, std::memory_order_relaxed);
}

void Arena::remove_mapping(const void* object) {
  const std::lock_guard lock(mutex_);
  const size_t length = mappings_.extract(object).mapped();
  lengths_.erase(lengths_.find(length));
  mapped_bytes_.fetch_sub(length, std::memory_order_relaxed);
}

bool Arena::has_mapping(const void* object) const {
  const std::lock_guard lock(mutex_);
  return mappings_.contains(object);
}

size_t Arena::longest_mapping(size_t most) const {
  const std::lock_guard lock(mutex_);
  const auto above = lengths_.upper_bound(most);
  return above == lengths_.begin() ? 0 : *std::prev(above);
}

}  // namespace guccho
