// The index definitions of a source, which travel as its encoded catalog.
#pragma once

#include "node/search/catalog/catalog.h"

namespace guccho::transfer {

// A catalog stays after its last index was dropped. Fails for one that this release cannot read.
inline Result<bool> has_indexes(std::string_view catalog) {
  const Result<search::CatalogPtr> decoded = search::Catalog::decode(catalog);
  if (!decoded) return std::unexpected(decoded.error());
  return !(*decoded)->contents().indexes.empty();
}

}  // namespace guccho::transfer
