// Each function returns the catalog's next version, or the error that Redis' clients expect.
#pragma once

#include "node/search/catalog/catalog.h"

namespace guccho::search {

// Clients match both spellings. FT.DROPINDEX has the second one.
inline constexpr std::string_view kUnknownIndex = "Unknown index name";
inline constexpr std::string_view kUnknownIndexToDrop = "Unknown Index name";

Result<CatalogPtr> with_new_index(const Catalog& catalog, const Definition& definition);
Result<CatalogPtr> with_changed_index(const Catalog& catalog, const Definition& definition);
// Its aliases go too.
Result<CatalogPtr> without_index(const Catalog& catalog, std::string_view name);
CatalogPtr without_indexes(const Catalog& catalog);

enum class ExistingAlias : bool { kRefuse, kReplace };
Result<CatalogPtr> with_alias(const Catalog& catalog, std::string_view alias, std::string_view index,
                              ExistingAlias existing);
Result<CatalogPtr> without_alias(const Catalog& catalog, std::string_view alias);

// A restore sends the catalogs of all its source's shards, in any order. The result has the newest one, and those
// earlier indexes of the target whose names are free. Returns `own` for an outdated `source`.
CatalogPtr with_imported(const CatalogPtr& own, const Catalog& source, uint64_t run);
// An import sends its source's current catalog, whose version may have gone back. `origin` identifies that source.
CatalogPtr with_followed(const CatalogPtr& own, const Catalog& source, uint64_t origin);

}  // namespace guccho::search
