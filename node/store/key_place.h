// Orders the keys by their slot and their hash, in the same way on all nodes of a cluster.
#pragma once

#include <cstdint>

#include "node/slots/slots.h"

namespace guccho::store {

struct KeyPlace {
  static constexpr int kHashBits = 48;
  static constexpr uint64_t of(size_t slot, uint64_t hash = 0) { return slot << kHashBits | hash >> (64 - kHashBits); }
  static constexpr Slot slot_of(uint64_t place) { return Slot(static_cast<uint16_t>(place >> kHashBits)); }
};

}  // namespace guccho::store
