// The memory that the keys of one snapshot take in its indexes.
#pragma once

#include "node/search/catalog/catalog.h"
#include "node/search/catalog/index_sizes.h"
#include "node/store/entry.h"

namespace guccho::transfer {

// Each document counts with the mean size that its index had in the source. The sum never exceeds that index's memory,
// even if many more keys have its prefix, such as those with a value of the wrong type.
class IndexFootprint {
 public:
  IndexFootprint() = default;
  IndexFootprint(const search::Catalog& catalog, const search::IndexSizes& sizes);

  // Call it once for each key of database 0.
  uint64_t take_share(std::string_view key, store::Type type);

 private:
  struct Index {
    std::shared_ptr<const search::Definition> definition;
    search::IndexSize left;
  };
  std::vector<Index> indexes_;
};

}  // namespace guccho::transfer
