// The values of one key that an index takes.
#pragma once

#include "node/base/time.h"
#include "node/search/schema/definition.h"
#include "node/slots/slots.h"

namespace guccho::search {

// Dense within an index. A key keeps its ID while it changes, and a removed key's ID is used again.
using DocumentId = uint32_t;

// A JSON path may give several values. A missing field has none.
struct FieldValues {
  std::vector<std::string_view> texts;  // TEXT; TAG, not yet split; GEO, not yet parsed; VECTOR, as raw bytes
  std::vector<double> numbers;          // NUMERIC; never NaN
};

struct Document {
  std::string_view key;
  Slot slot;
  UnixMillis expires_at = UnixMillis::max();  // the last moment at which queries find it
  double score = 1;
  std::vector<FieldValues> fields;  // in the order of Definition::fields
};

}  // namespace guccho::search
