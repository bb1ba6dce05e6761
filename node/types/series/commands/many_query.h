// The arguments of TS.MGET, TS.MRANGE and TS.MREVRANGE.
#pragma once

#include "node/types/series/commands/selector.h"

namespace guccho::series {

struct Grouping {
  std::string_view label;
  Aggregation reducer;
};

// It keeps views of its words.
struct ManyQuery {
  Selector selector;
  bool shows_all_labels = false;
  Args selected_labels;
  RangeQuery range;  // TS.MGET uses only `wants_latest`
  std::optional<Grouping> grouping;
};

// `args` begin with the command's name.
Result<ManyQuery> parse_mget(Args args);
Result<ManyQuery> parse_mrange(Args args);

}  // namespace guccho::series
