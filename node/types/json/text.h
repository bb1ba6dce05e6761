// The compact JSON text of values, and its length.
#pragma once

#include "node/types/json/packing.h"

namespace guccho::json {

// A packed byte becomes at most so many bytes of text, as in `false,` and `\u0001`.
inline constexpr size_t kMostTextPerByte = 6;

// With quotes and escapes.
void print_string(Buffer& out, std::string_view text);
void print_scalar(Buffer& out, Value value);

size_t text_size(Value value);
// By how much the splice changes the text of `container`, which is the value at the splice's location.
int64_t text_growth(Value container, const Splice& splice);

}  // namespace guccho::json
