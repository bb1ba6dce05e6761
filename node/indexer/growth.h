// Estimates the memory that indexing a document takes, before any of it is allocated.
#pragma once

#include "node/search/schema/document.h"

namespace guccho::indexer {

// It takes each distinct word of the document for a new term.
size_t estimate_growth(const search::Document& document);

}  // namespace guccho::indexer
