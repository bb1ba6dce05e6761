// Moves a window over the positions of the words, in one pass.
#include "node/search/index/conditions/proximity.h"

#include <algorithm>

namespace guccho::search::indexing {
namespace {

using PositionList = std::span<const uint32_t>;

bool fits_in_order(std::span<PositionList> words, uint64_t widest) {
  for (const uint32_t first : words.front()) {
    uint32_t last = first;
    for (PositionList& word : words.subspan(1)) {
      while (!word.empty() && word.front() <= last) word = word.subspan(1);
      if (word.empty()) return false;
      last = word.front();
    }
    if (last - first <= widest) return true;
  }
  return false;
}

bool fits_in_any_order(std::span<PositionList> words, uint64_t widest) {
  const auto starts_later = [](PositionList a, PositionList b) { return a.front() > b.front(); };
  uint32_t last = std::ranges::min(words, starts_later).front();
  std::ranges::make_heap(words, starts_later);
  while (true) {
    std::ranges::pop_heap(words, starts_later);
    PositionList& earliest = words.back();
    // One occurrence cannot stand for all words.
    if (last != earliest.front() && last - earliest.front() <= widest) return true;
    earliest = earliest.subspan(1);
    if (earliest.empty()) return false;
    last = std::max(last, earliest.front());
    std::ranges::push_heap(words, starts_later);
  }
}

}  // namespace

bool Proximity::holds(std::span<PositionList> words) const {
  if (words.size() < 2) return true;
  const uint64_t widest = uint64_t{slop} + words.size() - 1;
  return in_order ? fits_in_order(words, widest) : fits_in_any_order(words, widest);
}

}  // namespace guccho::search::indexing
