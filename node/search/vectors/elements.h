// Vectors as clients send them: little-endian elements of one type, at any alignment.
#pragma once

#include "node/search/schema/definition.h"

namespace guccho::search {

size_t vector_bytes(const VectorOptions& options);
// Rounds to the nearest element. Returns false, and appends nothing, if the value is out of the type's range.
bool append_element(ElementType type, double value, std::string& out);
// Refuses a wrong size, NaN and infinity. The caller puts its context before the error's text.
Status check_vector(const VectorOptions& options, std::string_view bytes);
double element_at(ElementType type, std::string_view bytes, size_t position);

}  // namespace guccho::search
