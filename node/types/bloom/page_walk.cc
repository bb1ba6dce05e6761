// Keeps what changes ahead of the walk, and delivers each page as it was at the cut.
#include "node/types/bloom/page_walk.h"

#include <ranges>

namespace guccho::bloom {

LayerOutline::LayerOutline(const Layer& layer)
    : shape(layer.shape), missing_bytes(layer.bitmap.missing_bytes()), has_page(layer.bitmap.pages(), true) {
  for (uint64_t i = 0; missing_bytes != 0 && i < has_page.size(); ++i) has_page[i] = !layer.bitmap.page(i).empty();
}

size_t PageWalk::Kept::bytes() const {
  constexpr size_t kOverheadInMap = 48;
  return sizeof(Kept) + kOverheadInMap + notes.capacity() * sizeof(OldByte) + copy.size();
}

PageWalk::PageWalk(uint64_t id, Slot slot, const store::Entry& entry, store::SnapshotSink& sink)
    : ValueWalk(id, slot, entry, sink), filter_(filter_of(entry)) {
  for (const Layer& layer : filter_.layers()) layers_.emplace_back(layer);
}

PageWalk::Kept* PageWalk::kept_for(Place place) {
  const uint64_t page = place.offset / kPageBytes;
  const uint64_t name = name_of(place.layer, page);
  if (place.layer >= layers_.size() || name < name_of(layer_, page_) || !layers_[place.layer].has_page[page])
    return nullptr;
  const auto [at, is_new] = kept_.try_emplace(name);
  if (is_new) kept_bytes_ += at->second.bytes();
  return at->second.copy.empty() ? &at->second : nullptr;
}

void PageWalk::before_byte_change(Place place) {
  Kept* kept = kept_for(place);
  if (kept == nullptr) return;
  if (kept->notes.size() * sizeof(OldByte) >= kPageBytes / 2)
    return replace_notes_by_copy(*kept, place.layer, place.offset / kPageBytes);
  kept_bytes_ -= kept->bytes();
  kept->notes.push_back(
      {static_cast<uint16_t>(place.offset % kPageBytes), filter_.layers()[place.layer].bitmap.byte(place.offset)});
  kept_bytes_ += kept->bytes();
}

void PageWalk::before_page_change(Place place) {
  if (Kept* kept = kept_for(place)) replace_notes_by_copy(*kept, place.layer, place.offset / kPageBytes);
}

// An undo may have freed the page or its layer since the cut. It has cleared the bits first, which left notes.
void PageWalk::replace_notes_by_copy(Kept& kept, uint32_t layer, uint64_t page) {
  kept_bytes_ -= kept.bytes();
  if (layer < filter_.layers().size()) kept.copy = filter_.layers()[layer].bitmap.page(page);
  kept.copy.resize(size_of_page(layers_[layer].shape.bytes(), page));
  for (const OldByte& note : kept.notes | std::views::reverse) kept.copy[note.offset] = static_cast<char>(note.value);
  kept.notes = std::vector<OldByte>();
  kept_bytes_ += kept.bytes();
}

std::string_view PageWalk::page_at_cut() {
  if (!layers_[layer_].has_page[page_]) return {};
  const auto at = kept_.find(name_of(layer_, page_));
  if (at == kept_.end()) {
    const std::string_view page = layer_ < filter_.layers().size() ? filter_.layers()[layer_].bitmap.page(page_) : "";
    return !page.empty() ? page : scratch_.assign(size_of_page(layers_[layer_].shape.bytes(), page_), '\0');
  }
  if (at->second.copy.empty()) replace_notes_by_copy(at->second, layer_, page_);
  kept_bytes_ -= at->second.bytes();
  scratch_ = std::move(at->second.copy);
  kept_.erase(at);
  return scratch_;
}

size_t PageWalk::step(size_t budget_bytes) {
  constexpr size_t kCostOfMissingPage = 128;
  size_t spent = 0;
  do {
    const LayerOutline& layer = layers_[layer_];
    const WalkedPage page{layer, page_, offset_, page_at_cut()};
    deliver_one(store::Type::kBloom, &page);
    spent += std::max(page.bytes.size(), kCostOfMissingPage);
    offset_ += size_of_page(layer.shape.bytes(), page_);
    if (++page_ == layer.has_page.size()) {
      page_ = 0;
      ++layer_;
    }
  } while (layer_ < layers_.size() && spent < budget_bytes);
  reported_bytes_ = kept_bytes_;
  if (layer_ == layers_.size()) finish();
  return spent;
}

}  // namespace guccho::bloom
