// A snapshot's walk through a big filter, page by page. Each item is a WalkedPage.
//
// An added item changes single bytes all over the filter. So the walk notes the old value of each such byte, and copies
// a page only when its notes would take more room than the copy.
#pragma once

#include <string>
#include <unordered_map>
#include <vector>

#include "node/store/value_walk.h"
#include "node/types/bloom/filter.h"

namespace guccho::bloom {

// Which pages of a layer existed at some moment.
struct LayerOutline {
  explicit LayerOutline(const Layer& layer);

  LayerShape shape;
  uint64_t missing_bytes;
  std::vector<bool> has_page;
};

struct WalkedPage {
  const LayerOutline& layer;
  uint64_t index;          // in its layer
  uint64_t offset;         // through the bitmaps of all layers
  std::string_view bytes;  // empty if the layer did not have the page
};

class PageWalk final : public store::ValueWalk {
 public:
  PageWalk(uint64_t id, Slot slot, const store::Entry& entry, store::SnapshotSink& sink);

  // One of these precedes each change of a bitmap.
  void before_byte_change(Place place);
  void before_page_change(Place place);

  size_t step(size_t budget_bytes) override;
  // The snapshot expects copied_bytes() to change only in this call and in step().
  void before_bytes_change(const void* /*data*/, size_t /*offset*/, size_t /*length*/) override {
    reported_bytes_ = kept_bytes_;
  }
  size_t copied_bytes() const override { return reported_bytes_; }

 private:
  struct OldByte {
    uint16_t offset;
    uint8_t value;
  };
  // The walk rebuilds a changed page from its notes, oldest first, unless it has the copy.
  struct Kept {
    std::vector<OldByte> notes;
    std::string copy;
    size_t bytes() const;
  };

  static uint64_t name_of(uint32_t layer, uint64_t page) { return uint64_t{layer} << 32 | page; }
  // Returns null if the walk does not need the page, or has its copy.
  Kept* kept_for(Place place);
  void replace_notes_by_copy(Kept& kept, uint32_t layer, uint64_t page);
  std::string_view page_at_cut();

  const Filter& filter_;
  std::vector<LayerOutline> layers_;
  std::unordered_map<uint64_t, Kept> kept_;
  size_t kept_bytes_ = 0;
  size_t reported_bytes_ = 0;
  // The next page.
  uint32_t layer_ = 0;
  uint64_t page_ = 0;
  uint64_t offset_ = 0;
  std::string scratch_;
};

}  // namespace guccho::bloom
