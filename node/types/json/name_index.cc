// The table stays between an eighth and three quarters full.
#include "node/types/json/name_index.h"

#include "node/store/key.h"

namespace guccho::json {
namespace {

constexpr size_t kLeastCells = 8;

uint32_t hash_of_name(std::string_view name) {
  return static_cast<uint32_t>(store::hash_bytes(name));
}

}  // namespace

NameIndex::Found NameIndex::find(std::string_view name) const {
  if (used_ == 0) return {};
  const uint32_t hash = hash_of_name(name);
  for (size_t cell = wrap(hash); chunks_[cell] != nullptr; cell = wrap(cell + 1)) {
    if (hashes_[cell] != hash) continue;
    const Element member = Children(Kind::kObject, chunks_[cell]->elements()).find(name);
    if (member.value) return {chunks_[cell], member};
  }
  return {};
}

void NameIndex::add(std::string_view members, const Chunk* chunk) {
  for (const Element member : Children(Kind::kObject, members)) {
    if (4 * ++used_ > 3 * hashes_.size()) resize(std::max(kLeastCells, 2 * hashes_.size()));
    insert(hash_of_name(member.name()), chunk);
  }
}

void NameIndex::remove(std::string_view members, const Chunk* chunk) {
  for (const Element member : Children(Kind::kObject, members)) {
    const uint32_t hash = hash_of_name(member.name());
    size_t cell = wrap(hash);
    while (hashes_[cell] != hash || chunks_[cell] != chunk) cell = wrap(cell + 1);
    erase(cell);
    if (8 * --used_ < hashes_.size() && hashes_.size() > kLeastCells) resize(hashes_.size() / 2);
  }
}

void NameIndex::insert(uint32_t hash, const Chunk* chunk) {
  size_t cell = wrap(hash);
  while (chunks_[cell] != nullptr) cell = wrap(cell + 1);
  hashes_[cell] = hash;
  chunks_[cell] = chunk;
}

// Each later entry whose probe passes the gap moves into it, so the table needs no tombstones.
void NameIndex::erase(size_t cell) {
  for (size_t next = wrap(cell + 1); chunks_[next] != nullptr; next = wrap(next + 1)) {
    if (wrap(next - hashes_[next]) < wrap(next - cell)) continue;
    hashes_[cell] = hashes_[next];
    chunks_[cell] = chunks_[next];
    cell = next;
  }
  chunks_[cell] = nullptr;
}

void NameIndex::resize(size_t cells) {
  SlabVector<uint32_t> hashes(cells, hashes_.get_allocator());
  SlabVector<const Chunk*> chunks(cells, chunks_.get_allocator());
  hashes.swap(hashes_);
  chunks.swap(chunks_);
  for (size_t cell = 0; cell < chunks.size(); ++cell) {
    if (chunks[cell] != nullptr) insert(hashes[cell], chunks[cell]);
  }
}

}  // namespace guccho::json
