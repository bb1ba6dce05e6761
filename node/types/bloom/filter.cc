// Looks items up, and keeps the list of layers.
#include "node/types/bloom/filter.h"

#include <cstring>
#include <ranges>

namespace guccho::bloom {

using store::SlabAllocator;

// The loop does not branch on a bit until it has asked for a whole group, so the cache misses of a group overlap.
bool Layer::contains(ItemHash hash) const {
  constexpr uint32_t kGroup = 8;
  const uint64_t used_bits = shape.used_bits();
  unsigned all_set = 1;
  for (uint32_t first = 0; first < shape.hashes && all_set != 0; first += kGroup) {
    for (uint32_t i = first; i < std::min(first + kGroup, shape.hashes); ++i) {
      const uint64_t bit = hash.bit(i, used_bits);
      all_set &= unsigned{bitmap.byte(bit / 8)} >> (bit % 8);
    }
  }
  return all_set != 0;
}

Filter* Filter::make(Rules rules, SlabAllocator& alloc) {
  return new (alloc.allocate(sizeof(Filter))) Filter(rules);
}

Shape Filter::shape() const {
  Shape shape{.rules = rules_, .layers = {}};
  for (const Layer& layer : layers()) shape.layers.push_back(layer.shape);
  return shape;
}

// The last layer is the largest, so it has most items.
bool Filter::contains(ItemHash hash) const {
  return std::ranges::any_of(layers() | std::views::reverse, [hash](const Layer& each) { return each.contains(hash); });
}

std::optional<Place> Filter::locate(uint64_t offset) const {
  for (uint32_t i = 0; i < layer_count_; ++i) {
    if (offset < layers_[i].bitmap.size()) return Place{i, offset};
    offset -= layers_[i].bitmap.size();
  }
  return std::nullopt;
}

void Filter::resize_layers(uint32_t count, SlabAllocator& alloc) {
  static_assert(std::is_trivially_copyable_v<Layer>);
  const size_t old_size = layer_count_ * sizeof(Layer);
  const size_t size = count * sizeof(Layer);
  layers_ = static_cast<Layer*>(old_size == 0 ? alloc.allocate(size) : alloc.reallocate(layers_, old_size, size));
  footprint_ += SlabAllocator::footprint(size) - (old_size == 0 ? 0 : SlabAllocator::footprint(old_size));
  layer_count_ = count;
}

void Filter::add_layer(const LayerShape& shape, SlabAllocator& alloc) {
  resize_layers(layer_count_ + 1, alloc);
  const Layer* added = new (&layers().back()) Layer{shape, Bitmap(shape.bytes(), alloc)};
  footprint_ += added->bitmap.footprint();
  bitmap_bytes_ += shape.bytes();
}

void Filter::drop_last_layer(SlabAllocator& alloc) {
  Bitmap& bitmap = layers().back().bitmap;
  footprint_ -= bitmap.footprint();
  bitmap_bytes_ -= bitmap.size();
  size_t budget = SIZE_MAX;
  bitmap.drain(budget, alloc);
  resize_layers(layer_count_ - 1, alloc);
}

char* Filter::writable(Place place, SlabAllocator& alloc) {
  Bitmap& bitmap = layers_[place.layer].bitmap;
  const size_t before = bitmap.footprint();
  char* bytes = bitmap.writable(place.offset, alloc);
  footprint_ += bitmap.footprint() - before;
  return bytes;
}

void Filter::free_page_if_blank(Place place, SlabAllocator& alloc) {
  Bitmap& bitmap = layers_[place.layer].bitmap;
  const std::string_view page = bitmap.page(place.offset / kPageBytes);
  if (page.empty() || !is_all_zero(page)) return;
  const size_t before = bitmap.footprint();
  bitmap.free_page(place.offset / kPageBytes, alloc);
  footprint_ -= before - bitmap.footprint();
}

// With this unit, the snapshot walks each filter of more than 256 KiB, even if few of its pages exist.
size_t Filter::elements() const {
  constexpr uint64_t kBytesPerElement = 256;
  return layer_count_ + bitmap_bytes_ / kBytesPerElement;
}

store::Structure* Filter::copy(SlabAllocator& alloc) const {
  Filter* made = make(rules_, alloc);
  for (uint32_t i = 0; i < layer_count_; ++i) {
    made->add_layer(layers_[i].shape, alloc);
    for (uint64_t index = 0; index < layers_[i].bitmap.pages(); ++index) {
      const std::string_view page = layers_[i].bitmap.page(index);
      if (!page.empty()) std::memcpy(made->writable({i, index * kPageBytes}, alloc), page.data(), page.size());
    }
  }
  return made;
}

bool Filter::drain(size_t& budget, SlabAllocator& alloc) {
  for (; drained_layers_ < layer_count_; ++drained_layers_) {
    if (layers_[drained_layers_].bitmap.drain(budget, alloc)) return true;
  }
  alloc.free(layers_, layer_count_ * sizeof(Layer));
  this->~Filter();
  alloc.free(this, sizeof(Filter));
  return false;
}

void Filter::defragment(const Move& move, SlabAllocator& /*alloc*/) {
  layers_ = static_cast<Layer*>(move(layers_, layer_count_ * sizeof(Layer)));
  for (Layer& layer : layers()) layer.bitmap.defragment(move);
}

}  // namespace guccho::bloom
