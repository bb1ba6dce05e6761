// Searches and grows the bitmap.
#include "node/search/index/containers/id_set.h"

namespace guccho::search::indexing {

uint32_t IdSet::Page::seek(uint32_t from) const {
  if (const uint64_t rest = words[word_of(from)] >> (from % 64); rest != 0) return from + std::countr_zero(rest);
  const uint64_t later_words = used_words & (~uint64_t{1} << word_of(from));
  if (later_words == 0) return kNoId;
  const int word = std::countr_zero(later_words);
  return word * 64 + std::countr_zero(words[word]);
}

uint32_t IdSet::seek(uint32_t from) const {
  for (uint32_t page = from / kPageIds, offset = from % kPageIds; page < pages_.size(); ++page, offset = 0) {
    const uint32_t found = pages_[page] ? pages_[page]->seek(offset) : kNoId;
    if (found != kNoId) return page * kPageIds + found;
  }
  return kNoId;
}

void IdSet::add_page(size_t page) {
  if (page >= pages_.size()) pages_.resize(page + 1);
  pages_[page] = std::make_unique<Page>();
  ++used_pages_;
}

}  // namespace guccho::search::indexing
