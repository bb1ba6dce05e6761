// Keeps each shard's last catalog.
#include "operator/transfer/import/source_catalogs.h"

#include <algorithm>

namespace guccho::transfer {

void SourceCatalogs::publish(const SlotSet& slots, std::string_view encoded, Feed& feed) {
  const Result<search::CatalogPtr> catalog = search::Catalog::decode(encoded);
  if (!catalog) return feed.fail_with(status_of(catalog));
  const std::lock_guard lock(mutex_);
  for (OfShard& shard : shards_) shard.slots -= slots;
  std::erase_if(shards_, [](const OfShard& shard) { return shard.slots.empty(); });
  shards_.push_back({slots, *catalog});
  const search::Catalog& newest =
      *std::ranges::max_element(shards_, {}, [](const OfShard& shard) { return shard.catalog->stamp(); })->catalog;
  size_t known_slots = 0;
  for (const OfShard& shard : shards_) known_slots += shard.slots.size();
  // A shard without a catalog may just have joined.
  if (newest.stamp().version != 0 || known_slots == kSlotCount) feed.set_current_indexes(newest.encoded());
}

}  // namespace guccho::transfer
