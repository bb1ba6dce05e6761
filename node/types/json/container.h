// A big array or object: its elements in order, cut into chunks.
#pragma once

#include "node/store/structure.h"
#include "node/types/json/name_index.h"
#include "node/types/json/preserved.h"

namespace guccho::json {

class Container {
 public:
  // The packed value that refers to a container.
  using Reference = std::array<char, 1 + sizeof(void*)>;

  // Makes a deep copy of an array or an object.
  static Container* make(TreeMemory& memory, Value source);
  // Frees containers with all that they hold, until `budget` is used up. Returns the `list` for the next call, or null
  // when all is freed. The first call gets one container.
  static Container* free_some(TreeMemory& memory, Container* list, size_t& budget);

  Reference reference() const;
  Kind kind() const { return kind_; }
  uint32_t count() const { return count_; }
  std::span<Chunk* const> chunks() const { return chunks_; }
  Children children(uint32_t from) const;
  Element member(std::string_view name) const;
  // With all that it holds. Linear.
  size_t measure_memory() const;

  // `added` has no chunked containers.
  void splice(TreeMemory& memory, uint32_t position, uint32_t removed, Run added);
  void defragment(const store::Structure::Move& move);
  // Gives a running walk the list of chunks, unless it has had that list.
  void preserve(const TreeMemory& memory);

 private:
  Container(const TreeMemory& memory, Kind kind);

  Chunk& chunk_at(uint32_t position) const;
  void number_next_chunk() const;
  bool splice_within(TreeMemory& memory, Chunk& chunk, uint32_t position, uint32_t removed, Run added);
  void splice_across(TreeMemory& memory, uint32_t position, uint32_t removed, Run added);
  void replace_chunks(TreeMemory& memory, size_t begin, size_t end, std::span<Chunk* const> fresh);
  static void free_children(TreeMemory& memory, Children each, uint32_t count);

  SlabVector<Chunk*> chunks_;
  NameIndex names_;  // empty in an array
  Container* next_to_free_ = nullptr;
  uint64_t walk_number_;
  uint32_t count_ = 0;
  // So many chunks have their right `index` and `first`. A change lowers it, and a lookup raises it as far as needed.
  mutable uint32_t numbered_ = 0;
  const Kind kind_;
};

}  // namespace guccho::json
