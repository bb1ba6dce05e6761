// Keeps the table and the tree in step.
#include "node/types/suggestions/dictionary.h"

namespace guccho::suggestions {

using store::SlabAllocator;

Dictionary* Dictionary::make(SlabAllocator& alloc) {
  return new (alloc.allocate(sizeof(Dictionary))) Dictionary;
}

void Dictionary::put(std::string_view text, float score, std::string_view payload, uint32_t priority,
                     SlabAllocator& alloc) {
  const uint64_t hash = store::hash_bytes(text);
  before_element_change(hash);
  Suggestion* made = Suggestion::make(text, score, payload, alloc);
  made->priority = priority;
  if (const Suggestion* old = table_.find(text, hash)) erase(old, alloc);
  table_.insert(hash, made, alloc);
  tree_.insert(made);
  suggestion_bytes_ += SlabAllocator::footprint(made->allocation_size());
}

void Dictionary::erase(const Suggestion* suggestion, SlabAllocator& alloc) {
  const uint64_t hash = store::hash_bytes(suggestion->text());
  before_element_change(hash);
  tree_.remove(suggestion);
  table_.remove(hash, suggestion, alloc);
  suggestion_bytes_ -= SlabAllocator::footprint(suggestion->allocation_size());
  alloc.free(const_cast<Suggestion*>(suggestion), suggestion->allocation_size());
}

size_t Dictionary::bytes() const {
  return SlabAllocator::footprint(sizeof(Dictionary)) + table_.structure_bytes() + suggestion_bytes_;
}

store::Structure* Dictionary::copy(SlabAllocator& alloc) const {
  Dictionary* made = make(alloc);
  table_.for_each([&](const void* item) {
    const auto& each = *static_cast<const Suggestion*>(item);
    made->put(each.text(), each.score, each.payload(), each.priority, alloc);
  });
  return made;
}

bool Dictionary::drain(size_t& budget, SlabAllocator& alloc) {
  const auto free_suggestion = [&alloc](void* item) {
    const size_t size = static_cast<const Suggestion*>(item)->allocation_size();
    alloc.free(item, size);
    return store::free_cost(size);
  };
  if (table_.drain(drained_, budget, alloc, free_suggestion)) return true;
  this->~Dictionary();
  alloc.free(this, sizeof(Dictionary));
  return false;
}

void Dictionary::defragment(const Move& move, SlabAllocator& alloc) {
  tree_.relocate([&](Suggestion* old) {
    auto* moved = static_cast<Suggestion*>(move(old, old->allocation_size()));
    if (moved != old) table_.replace(store::hash_bytes(moved->text()), old, moved);
    return moved;
  });
  std::optional<uint64_t> position = 0;
  while (position) position = table_.relocate(*position, alloc, [](void* item) { return item; });
}

}  // namespace guccho::suggestions
