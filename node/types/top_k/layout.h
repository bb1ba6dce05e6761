// Where the parts of a Top-K list lie in its array:
//
//   `depth` rows of `width` buckets; a min-heap of k entries, by count; the entries' names, among old ones
#pragma once

#include "node/types/sketches/rows.h"

namespace guccho::top_k {

// An item that reaches the heap is compared with each entry, and a snapshot takes all names at once.
inline constexpr uint64_t kMaxK = 100'000;
inline constexpr uint64_t kMaxNameBytes = uint64_t{64} << 20;

struct Bucket {
  uint32_t fingerprint = 0;
  uint32_t count = 0;
};

// An unused entry is all zero. The fingerprint of the empty name is not.
struct HeapEntry {
  uint32_t fingerprint = 0;
  uint32_t count = 0;
  uint32_t name_offset = 0;  // from the beginning of the names
  uint32_t name_size = 0;

  bool is_used() const { return fingerprint != 0 || name_size != 0; }
};

struct Shape {
  uint64_t k = 0;
  uint64_t width = 0;
  uint64_t depth = 0;
  double decay = 0;
  // It seeds the chance of the next item. It is saved with the list, so each copy decays the same buckets.
  uint64_t seed = 0;
  uint32_t names_end = 0;
  uint32_t live_name_bytes = 0;

  bool is_valid() const {
    return k != 0 && k <= kMaxK && sketches::are_valid_rows(width, depth, sizeof(Bucket)) && decay > 0 && decay <= 1;
  }
  uint64_t buckets_end() const { return width * depth * sizeof(Bucket); }
  uint64_t entry_offset(uint64_t index) const {
    return ((buckets_end() + sizeof(HeapEntry) - 1) / sizeof(HeapEntry) + index) * sizeof(HeapEntry);
  }
  uint64_t names_begin() const { return entry_offset(k); }
};

const sketches::Format& format();

}  // namespace guccho::top_k
