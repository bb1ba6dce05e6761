// Lookups and splices. Each change first preserves the old state for a running walk.
#include "node/types/json/container.h"

#include <algorithm>

#include "node/base/copy.h"
#include "node/types/json/chunk_writer.h"

namespace guccho::json {
namespace {

void preserve_chunk(const TreeMemory& memory, Chunk& chunk) {
  if (memory.preserved == nullptr || std::exchange(chunk.walk_number, memory.walk_number) == memory.walk_number) return;
  memory.preserved->elements.emplace(&chunk, chunk.elements());
  memory.preserved->element_bytes += chunk.size;
}

void free_chunk(TreeMemory& memory, Chunk* chunk) {
  preserve_chunk(memory, *chunk);
  memory.slabs->free(chunk->bytes, chunk->size);
  memory.slabs->free(chunk, sizeof(Chunk));
  --memory.chunks;
}

uint32_t end_of(const Chunk* chunk) {
  return chunk->first + chunk->count;
}

}  // namespace

Container::Container(const TreeMemory& memory, Kind kind)
    : chunks_(SlabAdapter<Chunk*>{&memory.slabs}),
      names_(memory.slabs),
      walk_number_(memory.walk_number),
      kind_(kind) {}

Container* Container::make(TreeMemory& memory, Value source) {
  auto* made = new (memory.slabs->allocate(sizeof(Container))) Container(memory, source.kind());
  ChunkWriter writer(memory, ChunkWriter::Fill::kWhole);
  writer.copy(source.children());
  made->replace_chunks(memory, 0, 0, writer.finish());
  made->count_ = source.count();
  return made;
}

Container* Container::free_some(TreeMemory& memory, Container* list, size_t& budget) {
  while (list != nullptr && budget > 0) {
    Container* container = list;
    container->preserve(memory);
    if (container->chunks_.empty()) {
      list = container->next_to_free_;
      container->~Container();
      memory.slabs->free(container, sizeof(Container));
      continue;
    }
    Chunk* chunk = container->chunks_.back();
    container->chunks_.pop_back();
    for (const Element element : Children(container->kind_, chunk->elements())) {
      if (Container* child = element.value.chunked()) child->next_to_free_ = std::exchange(list, child);
    }
    store::spend(budget, store::free_cost(chunk->size) + chunk->count / 16);
    free_chunk(memory, chunk);
  }
  return list;
}

Container::Reference Container::reference() const {
  Reference packed = {static_cast<char>(kind_ == Kind::kArray ? kChunkedArray : kChunkedObject)};
  const void* address = this;
  std::memcpy(&packed[1], static_cast<const void*>(&address), sizeof(void*));
  return packed;
}

// ---- lookups ----

void Container::number_next_chunk() const {
  Chunk& chunk = *chunks_[numbered_];
  chunk.first = numbered_ == 0 ? 0 : end_of(chunks_[numbered_ - 1]);
  chunk.index = numbered_++;
}

// The last chunk is numbered from the end, so a queue that changes both ends never numbers the chunks between.
Chunk& Container::chunk_at(uint32_t position) const {
  if (Chunk& last = *chunks_.back(); position >= count_ - last.count) {
    last.first = count_ - last.count;
    last.index = static_cast<uint32_t>(chunks_.size() - 1);
    return last;
  }
  while (numbered_ == 0 || end_of(chunks_[numbered_ - 1]) <= position) number_next_chunk();
  // In most big arrays the elements are alike, so their chunks have equal counts.
  Chunk& guess = *chunks_[std::min<uint64_t>(uint64_t{position} * chunks_.size() / count_, numbered_ - 1)];
  if (guess.first <= position && position < end_of(&guess)) return guess;
  return **std::ranges::upper_bound(chunks().first(numbered_), position, {}, end_of);
}

Children Container::children(uint32_t from) const {
  if (from == count_) return {kind_, {}, from};
  const Chunk& chunk = chunk_at(from);
  return Children(*this, chunk.index, chunk.first).skip_to(from);
}

Element Container::member(std::string_view name) const {
  auto [chunk, found] = names_.find(name);
  if (chunk == nullptr) return {};
  while (chunk->index >= numbered_ || chunks_[chunk->index] != chunk) number_next_chunk();
  found.position += chunk->first;
  return found;
}

size_t Container::measure_memory() const {
  size_t bytes = sizeof(Container) + chunks_.capacity() * sizeof(void*) + names_.bytes();
  for (const Chunk* chunk : chunks_) bytes += sizeof(Chunk) + store::SlabAllocator::footprint(chunk->size);
  for (const Element element : children(0)) {
    if (const Container* child = element.value.chunked()) bytes += child->measure_memory();
  }
  return bytes;
}

// ---- changes ----

void Container::splice(TreeMemory& memory, uint32_t position, uint32_t removed, Run added) {
  if (chunks_.empty() || !splice_within(memory, chunk_at(position), position, removed, added))
    splice_across(memory, position, removed, added);
  count_ += added.count - removed;
}

// Returns false, and changes nothing, unless the result is again one chunk of the usual size.
bool Container::splice_within(TreeMemory& memory, Chunk& chunk, uint32_t position, uint32_t removed, Run added) {
  if (position + removed > end_of(&chunk)) return false;
  Children each(kind_, chunk.elements(), chunk.first);
  const std::string_view before(chunk.bytes, each.skip_to(position).address());
  const std::string_view old(before.end(), each.skip_to(position + removed).address());
  const std::string_view after(old.end(), chunk.elements().end());
  const size_t size = before.size() + added.bytes.size() + after.size();
  const uint32_t count = chunk.count + added.count - removed;
  if (count == 0 || count > Chunk::kMostElements || size > Chunk::kMostBytes) return false;

  preserve_chunk(memory, chunk);
  free_children(memory, {kind_, old}, removed);
  if (kind_ == Kind::kObject) {
    names_.remove(old, &chunk);
    names_.add(added.bytes, &chunk);
  }
  if (size != chunk.size) {
    auto* bytes = static_cast<char*>(memory.slabs->allocate(size));
    copy_bytes(before, bytes);
    copy_bytes(after, bytes + size - after.size());
    memory.slabs->free(std::exchange(chunk.bytes, bytes), std::exchange(chunk.size, static_cast<uint32_t>(size)));
  }
  copy_bytes(added.bytes, chunk.bytes + before.size());
  if (std::exchange(chunk.count, count) != count) numbered_ = std::min(numbered_, chunk.index + 1);
  return true;
}

void Container::splice_across(TreeMemory& memory, uint32_t position, uint32_t removed, Run added) {
  const bool appends = position == count_;
  ChunkWriter writer(memory, appends ? ChunkWriter::Fill::kWhole : ChunkWriter::Fill::kHalf);
  if (appends) {
    writer.copy({kind_, added.bytes});
    return replace_chunks(memory, chunks_.size(), chunks_.size(), writer.finish());
  }
  const uint32_t end = position + removed;
  const Chunk& first = chunk_at(position);
  const Chunk& last = removed == 0 ? first : chunk_at(end - 1);
  // An insertion in front of a long element does not copy that element.
  const bool keeps_last = removed == 0 && last.size > Chunk::kMostBytes;
  free_children(memory, children(position), removed);
  writer.move(children(first.first), position - first.first);
  writer.copy({kind_, added.bytes});
  if (!keeps_last) writer.move(children(end), end_of(&last) - end);
  replace_chunks(memory, first.index, last.index + (keeps_last ? 0 : 1), writer.finish());
}

void Container::replace_chunks(TreeMemory& memory, size_t begin, size_t end, std::span<Chunk* const> fresh) {
  preserve(memory);
  for (Chunk* chunk : chunks().subspan(begin, end - begin)) {
    if (kind_ == Kind::kObject) names_.remove(chunk->elements(), chunk);
    free_chunk(memory, chunk);
  }
  for (const Chunk* chunk : fresh) {
    if (kind_ == Kind::kObject) names_.add(chunk->elements(), chunk);
  }
  const auto at = [this](size_t index) { return chunks_.begin() + static_cast<ptrdiff_t>(index); };
  if (begin + fresh.size() < end) chunks_.erase(at(begin + fresh.size()), at(end));
  if (begin + fresh.size() > end) chunks_.insert(at(end), begin + fresh.size() - end, nullptr);
  std::copy(fresh.begin(), fresh.end(), at(begin));
  if (4 * chunks_.size() < chunks_.capacity()) chunks_.shrink_to_fit();
  numbered_ = std::min(numbered_, static_cast<uint32_t>(begin));
}

void Container::free_children(TreeMemory& memory, Children each, uint32_t count) {
  for (size_t unlimited = SIZE_MAX; count > 0; --count, ++each) free_some(memory, (*each).value.chunked(), unlimited);
}

void Container::preserve(const TreeMemory& memory) {
  if (memory.preserved == nullptr || std::exchange(walk_number_, memory.walk_number) == memory.walk_number) return;
  memory.preserved->chunks[this].assign(chunks_.begin(), chunks_.end());
}

void Container::defragment(const store::Structure::Move& move) {
  for (Chunk* chunk : chunks_) chunk->bytes = static_cast<char*>(move(chunk->bytes, chunk->size));
  for (const Element element : children(0)) {
    if (Container* child = element.value.chunked()) child->defragment(move);
  }
}

}  // namespace guccho::json
