// All index definitions and aliases of a cluster, as one versioned value. Each shard has a copy, and the newest wins.
#pragma once

#include <map>
#include <memory>
#include <set>

#include "node/search/schema/definition.h"

namespace guccho::search {

// The digest orders two catalogs of one version, which a failover can leave behind.
struct CatalogStamp {
  uint64_t version = 0;
  uint64_t digest = 0;
  std::string text() const { return std::to_string(version) + '-' + std::to_string(digest); }
  friend auto operator<=>(const CatalogStamp&, const CatalogStamp&) = default;
};

class Catalog;
using CatalogPtr = std::shared_ptr<const Catalog>;

// It never changes, so threads share it.
class Catalog {
 public:
  static constexpr size_t kMostIndexes = 1024;
  static constexpr size_t kMostBytes = size_t{1} << 20;

  struct Contents {
    uint64_t version = 0;  // 0: the cluster never had an index
    std::map<std::string, std::shared_ptr<const Definition>, std::less<>> indexes;
    std::map<std::string, std::string, std::less<>> aliases;
    // The last restore, or the source of the last import, and the indexes and aliases that did not come from there.
    uint64_t intake_run = 0;
    std::set<std::string> kept_names;
  };

  explicit Catalog(Contents contents);
  static CatalogPtr empty();
  static Result<CatalogPtr> decode(std::string_view bytes);

  const Contents& contents() const { return contents_; }
  // Empty for version 0.
  const std::string& encoded() const { return encoded_; }
  CatalogStamp stamp() const { return stamp_; }
  // By its name or an alias. Returns null if there is no such index.
  std::shared_ptr<const Definition> find(std::string_view name) const;

 private:
  Contents contents_;
  std::string encoded_;
  CatalogStamp stamp_;
};

}  // namespace guccho::search
