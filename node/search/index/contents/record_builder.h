// Checks a document and makes its record.
#pragma once

#include "node/search/index/contents/contents.h"
#include "node/search/index/stepwise.h"

namespace guccho::search::indexing {

// `old` is the record that the new one replaces, or null. After an error, the index is unchanged.
Stepwise build_record(Contents& contents, const Document& document, const Record* old, Pace& pace,
                      Result<Record*>& built);

}  // namespace guccho::search::indexing
