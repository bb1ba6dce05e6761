// Estimates the memory that indexing a document takes, before any of it is allocated.
#pragma once

#include "node/search/schema/document.h"

namespace guccho::indexer {

// It takes each distinct word of the document for a new term.
size_t estimate_growth(const search::Definition& definition, const search::Document& document);
size_t growth_of_vector(const search::VectorOptions& options);

}  // namespace guccho::indexer
