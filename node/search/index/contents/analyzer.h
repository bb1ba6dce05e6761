// Turns the texts, tags and missing fields of a document into occurrences of terms.
#pragma once

#include "node/search/index/contents/contents.h"
#include "node/search/index/contents/occurrence_order.h"

namespace guccho::search::indexing {

// The positions between two values of one field, so that a phrase does not span them.
inline constexpr uint32_t kValueGap = 100;

struct Analysis {
  OccurrenceList occurrences;  // in a record's order
  uint32_t length = 0;
  double top_frequency = 0;
};

// Creates the terms that the dictionary lacks. If the work pauses, it pins the document's terms.
Stepwise analyze(Contents& contents, const Document& document, Pace& pace, Analysis& analysis);

}  // namespace guccho::search::indexing
