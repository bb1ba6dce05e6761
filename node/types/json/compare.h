// Compares values. After the budget has failed, the results mean nothing.
#pragma once

#include <algorithm>

#include "node/types/json/budget.h"
#include "node/types/json/chunk.h"
#include "node/types/json/value.h"

namespace guccho::json {

// Steps depend only on a document's content, so a query fits the budget on all copies or on none.
inline uint64_t steps_to_look_up(Value container) {
  constexpr uint32_t kMostUnchunked = 4096;
  return 1 + (container.count() <= kMostUnchunked ? container.count() : Chunk::kMostElements) / 4;
}
inline uint64_t steps_to_read(std::string_view text) {
  return 1 + text.size() / 32;
}

// Whether 1 equals 1.0.
enum class Numbers : bool { kByValue, kByValueAndKind };

// Absent values equal each other. The order of an object's members does not count.
bool are_equal(Value a, Value b, Budget& budget, Numbers numbers = Numbers::kByValue);
// Only two numbers or two strings have an order.
bool is_less(Value a, Value b, Budget& budget);

}  // namespace guccho::json
