// Gives dense IDs to named objects, and finds an object by its ID or by its name.
#pragma once

#include <array>
#include <optional>

#include "node/base/prefetch.h"
#include "node/search/index/containers/sorted_set.h"
#include "node/store/name_hash.h"

namespace guccho::search::indexing {

// T has name(). The owner frees the objects, and must call free_step() until that returns true.
template <class T>
class NameTable {
 public:
  explicit NameTable(Memory& memory) : memory_(memory) {}

  size_t size() const { return by_hash_.size(); }
  uint32_t id_limit() const { return id_limit_; }
  // Returns null for a free ID.
  T* operator[](uint32_t id) const { return id < id_limit_ ? entry(id) : nullptr; }
  void prefetch_entry(uint32_t id) const { prefetch(static_cast<const void*>(&entry(id))); }

  std::optional<uint32_t> find(std::string_view name) const {
    const uint64_t first = hashed(name, 0);
    for (auto cursor = by_hash_.lower_bound(first); !cursor.at_end() && *cursor - first <= UINT32_MAX; cursor.next()) {
      const auto id = static_cast<uint32_t>(*cursor);
      if (entry(id)->name() == name) return id;
    }
    return std::nullopt;
  }

  uint32_t add(T* object) {
    const uint32_t id = take_lowest_free_id();
    entry(id) = object;
    by_hash_.insert(memory_, hashed(object->name(), id));
    return id;
  }
  // The new object has the name of the old one.
  void replace(uint32_t id, T* object) { entry(id) = object; }
  void remove(uint32_t id) {
    by_hash_.erase(memory_, hashed(entry(id)->name(), id));
    entry(id) = nullptr;
    free_ids_.insert(memory_, id);
  }

  // `free_object` returns false if it needs another step for its object.
  template <class Free>
  bool free_step(Budget& budget, Free free_object) {
    for (; id_limit_ > 0; budget.spend(2 * kCacheMissCost)) {
      T* object = entry(id_limit_ - 1);
      if (budget.exhausted() || (object != nullptr && !free_object(object))) return false;
      if (--id_limit_ % kPageEntries != 0) continue;
      allocator().delete_object(pages_.back());
      pages_.truncate(memory_, pages_.size() - 1);
    }
    return by_hash_.free_step(memory_, budget) && free_ids_.free_step(memory_, budget);
  }

 private:
  static constexpr size_t kPageEntries = 512;
  using Page = std::array<T*, kPageEntries>;

  static uint64_t hashed(std::string_view name, uint32_t id) { return store::NameHash()(name) << 32 | id; }
  std::pmr::polymorphic_allocator<> allocator() const { return &memory_; }
  T*& entry(uint32_t id) const { return (*pages_[id / kPageEntries])[id % kPageEntries]; }

  uint32_t take_lowest_free_id() {
    if (const auto lowest = free_ids_.first(); !lowest.at_end()) {
      const uint32_t id = *lowest;
      free_ids_.erase_at(memory_, lowest);
      return id;
    }
    if (id_limit_ % kPageEntries == 0) pages_.insert(memory_, pages_.size(), allocator().template new_object<Page>());
    return id_limit_++;
  }

  Memory& memory_;
  Array<Page*> pages_;
  uint32_t id_limit_ = 0;
  SortedSet<uint64_t> by_hash_;  // unlike a hash table, it never rehashes
  SortedSet<uint32_t> free_ids_;
};

}  // namespace guccho::search::indexing
