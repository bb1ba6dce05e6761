// A Bloom filter in memory. Commands change it through an Editor (editor.h).
#pragma once

#include <span>

#include "node/store/entry.h"
#include "node/types/bloom/bitmap.h"
#include "node/types/bloom/item_hash.h"
#include "node/types/bloom/shape.h"

namespace guccho::bloom {

struct Layer {
  LayerShape shape;
  Bitmap bitmap;

  bool contains(ItemHash hash) const;
};

// A byte of a filter.
struct Place {
  uint32_t layer = 0;
  uint64_t offset = 0;
};

class Filter final : public store::Structure {
 public:
  // The filter has no layer yet.
  static Filter* make(Rules rules, store::SlabAllocator& alloc);

  Rules rules() const { return rules_; }
  std::span<Layer> layers() { return {layers_, layer_count_}; }
  std::span<const Layer> layers() const { return {layers_, layer_count_}; }
  Shape shape() const;
  // The size of all bitmaps, with the pages that were never written.
  uint64_t bitmap_bytes() const { return bitmap_bytes_; }
  bool contains(ItemHash hash) const;
  // `offset` counts through the bitmaps of all layers. Returns nullopt beyond their end.
  std::optional<Place> locate(uint64_t offset) const;

  void add_layer(const LayerShape& shape, store::SlabAllocator& alloc);
  void drop_last_layer(store::SlabAllocator& alloc);
  // The result is valid up to the end of its page.
  char* writable(Place place, store::SlabAllocator& alloc);
  void free_page_if_blank(Place place, store::SlabAllocator& alloc);

  size_t elements() const override;
  size_t bytes() const override { return footprint_; }
  Structure* copy(store::SlabAllocator& alloc) const override;
  bool drain(size_t& budget, store::SlabAllocator& alloc) override;
  void defragment(const Move& move, store::SlabAllocator& alloc) override;

 private:
  explicit Filter(Rules rules) : rules_(rules), footprint_(store::SlabAllocator::footprint(sizeof(Filter))) {}
  void resize_layers(uint32_t count, store::SlabAllocator& alloc);

  const Rules rules_;
  Layer* layers_ = nullptr;
  uint32_t layer_count_ = 0;
  uint32_t drained_layers_ = 0;
  uint64_t bitmap_bytes_ = 0;
  size_t footprint_;
};

inline Filter& filter_of(const store::Entry& entry) {
  return *static_cast<Filter*>(entry.external().structure());
}

}  // namespace guccho::bloom
