// The k items of a Top-K list, with their names and counts.
#pragma once

#include <optional>
#include <span>

#include "node/types/top_k/layout.h"

namespace guccho::top_k {

struct Item {
  explicit Item(std::string_view bytes);

  std::string_view name;
  uint32_t fingerprint;
};

class Heap {
 public:
  explicit Heap(const sketches::Sketch& list) : list_(list), shape_(list.head().as<Shape>()) {}

  HeapEntry at(uint64_t index) const { return list_.get<HeapEntry>(shape_.entry_offset(index)); }
  std::vector<HeapEntry> entries() const;
  std::string name_of(const HeapEntry& entry) const {
    return list_.read(shape_.names_begin() + entry.name_offset, entry.name_size);
  }
  // Returns their names, one after the other.
  std::string names_of(std::span<const HeapEntry> some) const;
  std::optional<uint64_t> find(const Item& item) const;

 private:
  const sketches::Sketch& list_;
  const Shape shape_;
};

// Gives the item this count if it reaches the smallest one. Returns the name of the item that it pushed out.
std::optional<std::string> offer(sketches::Editor& list, const Item& item, uint32_t count);

// Replaces the whole heap. The names follow each other in the order of the entries, which get their offsets here.
void write_heap(sketches::Editor& list, std::span<HeapEntry> entries, std::string_view names, uint64_t spare_bytes = 0);

}  // namespace guccho::top_k
