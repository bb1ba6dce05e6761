// Delivers each page as it was at the cut.
#include "node/types/sketches/walk.h"

namespace guccho::sketches {

Outline::Outline(const Format& format, const Sketch& sketch)
    : head(sketch.head()), table_ends(format.table_ends(head)) {
  has_page.resize(table_ends.empty() ? 0 : pages_for(table_ends.back()), true);
  for (uint64_t i = 0; sketch.missing_bytes() != 0 && i < has_page.size(); ++i) has_page[i] = !sketch.page(i).empty();
  is_sparse = std::ranges::count(has_page, false) > std::ssize(has_page) / 8;
}

Walk::Walk(const Format& format, uint64_t id, Slot slot, const store::Entry& entry, store::SnapshotSink& sink)
    : ValueWalk(id, slot, entry, sink), type_(entry.type()), sketch_(sketch_of(entry)), outline_(format, sketch_) {}

bool Walk::keep_page(uint64_t index) {
  if (index < next_page_ || index >= outline_.has_page.size() || !outline_.has_page[index]) return false;
  return kept_.try_emplace(index, sketch_.page(index)).second;
}

void Walk::count_copies() {
  constexpr size_t kOverheadInMap = 80;
  copied_bytes_ = kept_.size() * (kPageBytes + kOverheadInMap);
}

size_t Walk::step(size_t budget_bytes) {
  constexpr size_t kCostOfMissingPage = 128;
  size_t spent = 0;
  for (; next_page_ < outline_.has_page.size() && (spent == 0 || spent < budget_bytes); ++next_page_) {
    const auto copy = kept_.extract(next_page_);
    std::string_view bytes;
    if (outline_.has_page[next_page_]) bytes = copy ? std::string_view(copy.mapped()) : sketch_.page(next_page_);
    const WalkedPage page{outline_, next_page_, outline_.cut(next_page_, bytes)};
    deliver_one(type_, &page);
    spent += std::max(bytes.size(), kCostOfMissingPage);
  }
  count_copies();
  if (next_page_ == outline_.has_page.size()) finish();
  return std::max(spent, kCostOfMissingPage);
}

}  // namespace guccho::sketches
