// The suggestions at one key. A table finds one by its exact text, and a tree finds those with a prefix.
#pragma once

#include "node/store/entry.h"
#include "node/store/structure.h"
#include "node/store/table.h"
#include "node/types/suggestions/tree.h"

namespace guccho::suggestions {

class Dictionary final : public store::Structure {
 public:
  static Dictionary* make(store::SlabAllocator& alloc);

  const Tree& tree() const { return tree_; }
  const Suggestion* find(std::string_view text) const { return table_.find(text, store::hash_bytes(text)); }
  // Replaces the suggestion with this text, or adds one. The views may point into the old suggestion.
  void put(std::string_view text, float score, std::string_view payload, uint32_t priority,
           store::SlabAllocator& alloc);
  void erase(const Suggestion* suggestion, store::SlabAllocator& alloc);

  size_t elements() const override { return table_.size(); }
  size_t bytes() const override;
  Structure* copy(store::SlabAllocator& alloc) const override;
  bool drain(size_t& budget, store::SlabAllocator& alloc) override;
  void defragment(const Move& move, store::SlabAllocator& alloc) override;
  // Its items are Suggestions.
  const store::TableCore* element_table() const override { return &table_; }

 private:
  struct Traits {
    static std::string_view key(const Suggestion& suggestion) { return suggestion.text(); }
    static uint64_t hash(std::string_view text) { return store::hash_bytes(text); }
  };

  Dictionary() = default;

  store::Table<Suggestion, Traits> table_;
  Tree tree_;
  size_t suggestion_bytes_ = 0;
  uint32_t drained_ = 0;
};

inline Dictionary& dictionary_of(const store::Entry& entry) {
  return *static_cast<Dictionary*>(entry.external().structure());
}

}  // namespace guccho::suggestions
