// A document or a group on its way through the pipeline.
#pragma once

#include "node/search/aggregate/value.h"

namespace guccho::search::aggregate {

// A position in Row::values.
using Column = size_t;

// Estimates what a node of a std::map with a string key takes, without the bytes of that key and without its value.
inline constexpr size_t kMapNodeBytes = 96;

struct Row {
  // Rows are ordered by these bytes, and no two rows have the same. A document starts with its key, a group starts with
  // the sort keys of its values, and each SORTBY puts its own sort keys in front.
  std::string rank;
  std::vector<Value> values;
};

}  // namespace guccho::search::aggregate
