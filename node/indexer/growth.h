// Estimates the memory that indexing a document takes, before any of it is allocated.
#pragma once

#include "node/search/index/stepwise.h"
#include "node/search/schema/document.h"

namespace guccho::indexer {

struct Growth {
  uint64_t bytes = 0;
  uint64_t words = 0;  // with the tags
};

// It takes each distinct word or tag of the document for a new term.
search::Stepwise estimate_growth(const search::Definition& definition, const search::Document& document,
                                 search::Pace& pace, Growth& growth);

}  // namespace guccho::indexer
