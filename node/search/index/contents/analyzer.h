// Turns the texts, tags and missing fields of a document into occurrences of terms.
#pragma once

#include "node/search/index/contents/contents.h"

namespace guccho::search::indexing {

// The positions between two values of one field, so that a phrase does not span them.
inline constexpr uint32_t kValueGap = 100;

struct Analysis {
  std::vector<Occurrence> occurrences;  // in a record's order
  uint32_t length = 0;
  double top_frequency = 0;
};

// Creates the terms that the dictionary lacks.
Analysis analyze(Contents& contents, const Document& document);

}  // namespace guccho::search::indexing
