// Checks a document and makes its record.
#pragma once

#include "node/search/index/contents/contents.h"

namespace guccho::search::indexing {

// Both count over all indexed fields of a document. Vectors do not count as text.
inline constexpr size_t kMostDocumentText = size_t{16} << 20;
inline constexpr size_t kMostDocumentValues = 200'000;

// `old` is the record that the new one replaces, or null. After an error, the index is unchanged.
Result<Record*> build_record(Contents& contents, const Document& document, const Record* old);

}  // namespace guccho::search::indexing
