// Looks items up in a cuckoo filter, and changes it. No step depends on chance, and each one is that of Redis' module.
#pragma once

#include "node/types/cuckoo/shape.h"

namespace guccho::cuckoo {

// An item lies in one of two buckets of a table. Each bucket follows from the other one and the fingerprint.
struct Item {
  uint8_t fingerprint = 0;
  uint64_t bucket = 0;  // before it is reduced to a table's number of buckets

  static Item of(std::string_view bytes);
  Item in_other_bucket() const;
};

bool contains(const sketches::Sketch& filter, Item item);
uint64_t count(const sketches::Sketch& filter, Item item);

// Returns false if the tables have no room, and leaves them as they were.
bool add(sketches::Editor& filter, Item item);
// The size of the filter with one more table. Nullopt if it cannot grow.
std::optional<uint64_t> size_after_growth(const sketches::Sketch& filter);
void grow(sketches::Editor& filter);
// The filter must contain the item.
void remove(sketches::Editor& filter, Item item);
// Moves all items to the oldest tables that have room, and drops the last tables if they become empty.
void compact(sketches::Editor& filter);

}  // namespace guccho::cuckoo
