// Cuts the texts and tags of a document that is too long to be indexed in one piece.
#pragma once

#include "node/search/schema/document.h"

namespace guccho::indexer {

inline constexpr size_t kDefaultTextLimit = size_t{1} << 20;

// The longest fields lose their ends, so that short ones stay whole. Returns the number of bytes that were cut.
size_t cut_texts(const search::Definition& definition, search::Document& document, size_t max_bytes);

}  // namespace guccho::indexer
