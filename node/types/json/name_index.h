// Tells which chunk of a big object has a member: a hash table with linear probing.
#pragma once

#include "node/types/json/chunk.h"
#include "node/types/json/slab_vector.h"
#include "node/types/json/value.h"

namespace guccho::json {

class NameIndex {
 public:
  struct Found {
    const Chunk* chunk = nullptr;  // null: the object has no such member
    Element member = {};           // its position counts from the chunk's start
  };

  explicit NameIndex(store::SlabAllocator* const& slabs)
      : hashes_(SlabAdapter<uint32_t>{&slabs}), chunks_(SlabAdapter<const Chunk*>{&slabs}) {}

  Found find(std::string_view name) const;
  void add(std::string_view members, const Chunk* chunk);
  void remove(std::string_view members, const Chunk* chunk);
  size_t bytes() const { return hashes_.size() * (sizeof(uint32_t) + sizeof(void*)); }

 private:
  size_t wrap(size_t cell) const { return cell & (hashes_.size() - 1); }
  void insert(uint32_t hash, const Chunk* chunk);
  void erase(size_t cell);
  void resize(size_t cells);

  SlabVector<uint32_t> hashes_;
  SlabVector<const Chunk*> chunks_;  // null in a free cell
  size_t used_ = 0;
};

}  // namespace guccho::json
