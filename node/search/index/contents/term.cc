// Allocates terms, and changes their posting lists.
#include "node/search/index/contents/term.h"

#include <utility>

namespace guccho::search::indexing {

Term* Term::create(Memory& memory, std::string_view name) {
  auto* term = new (memory.allocate(sizeof(Term) + name.size(), alignof(Term))) Term;
  term->name_size_ = static_cast<uint32_t>(name.size());
  std::copy(name.begin(), name.end(), reinterpret_cast<char*>(term + 1));
  return term;
}

bool Term::free_step(Memory& memory, Budget& budget) {
  if (many_ != nullptr) {
    if (!many_->free_step(memory, budget)) return false;
    std::pmr::polymorphic_allocator<>(&memory).delete_object(many_);
  }
  memory.deallocate(this, sizeof(Term) + name_size_, alignof(Term));
  return true;
}

void Term::add(Memory& memory, DocumentId id) {
  if (documents() == 0) {
    only_ = id;
    return;
  }
  if (many_ == nullptr) {
    many_ = std::pmr::polymorphic_allocator<>(&memory).new_object<SortedSet<DocumentId>>();
    many_->insert(memory, std::exchange(only_, kNoId));
  }
  many_->insert(memory, id);
}

void Term::remove(Memory& memory, DocumentId id) {
  only_ = kNoId;
  if (many_ == nullptr) return;
  many_->erase(memory, id);
  if (many_->size() > 1) return;
  only_ = *many_->first();
  many_->erase(memory, only_);
  std::pmr::polymorphic_allocator<>(&memory).delete_object(std::exchange(many_, nullptr));
}

}  // namespace guccho::search::indexing
