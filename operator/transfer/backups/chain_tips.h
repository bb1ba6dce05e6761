// Finds the ends of a place's chains by their segments. No summary can hide a segment that is stored.
#pragma once

#include "operator/transfer/backups/catalog.h"

namespace guccho::transfer {

// read_catalog() knows of a chain only how far it reaches at least. This reads all tips of each chain.
Result<Catalog> read_catalog_with_chains(Store& store);

}  // namespace guccho::transfer
