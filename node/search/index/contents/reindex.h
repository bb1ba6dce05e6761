// Brings the posting lists, the sorted codes and the totals from a document's old record to its new one.
#pragma once

#include "node/search/index/contents/contents.h"
#include "node/search/index/stepwise.h"

namespace guccho::search::indexing {

// `before` is null for a new document, and `after` for a removed one.
Stepwise reindex(Contents& contents, DocumentId id, const Record* before, const Record* after, Pace& pace);

}  // namespace guccho::search::indexing
