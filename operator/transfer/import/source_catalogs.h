// The index definitions of an import's source. Any thread.
#pragma once

#include <mutex>

#include "node/search/catalog/catalog.h"
#include "operator/transfer/target/feed.h"

namespace guccho::transfer {

// The newest catalog among the source's shards counts. Its version goes back when the source is restored, so the
// target cannot tell by itself which catalog is current.
class SourceCatalogs {
 public:
  // The shard of these slots now has this catalog. Gives the target the newest one. An error goes to the feed.
  void publish(const SlotSet& slots, std::string_view encoded, Feed& feed);

 private:
  struct OfShard {
    SlotSet slots;
    search::CatalogPtr catalog;
  };

  std::mutex mutex_;  // it is held while a catalog is sent, so all primaries get the catalogs in one order
  std::vector<OfShard> shards_;
};

}  // namespace guccho::transfer
