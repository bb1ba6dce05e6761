// Brings occurrences into a record's order: by term, then by position.
#pragma once

#include "node/search/index/contents/record.h"
#include "node/search/index/stepwise.h"

namespace guccho::search::indexing {

using OccurrenceList = std::pmr::vector<Occurrence>;

Stepwise sort_occurrences(OccurrenceList& list, Pace& pace);
// Both inputs are sorted. It appends to `out`.
Stepwise merge_occurrences(Occurrences first, Occurrences second, OccurrenceList& out, Pace& pace);

}  // namespace guccho::search::indexing
