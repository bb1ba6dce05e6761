// A query's set of documents or terms: a bitmap whose empty pages take no memory.
#pragma once

#include <array>
#include <bit>
#include <cstdint>
#include <memory>
#include <vector>

namespace guccho::search::indexing {

inline constexpr uint32_t kNoId = UINT32_MAX;

class IdSet {
 public:
  size_t size() const { return size_; }
  bool empty() const { return size_ == 0; }
  size_t bytes() const { return used_pages_ * sizeof(Page) + pages_.size() * sizeof(void*); }

  bool contains(uint32_t id) const {
    const size_t page = id / kPageIds;
    return page < pages_.size() && pages_[page] && (pages_[page]->words[word_of(id)] & bit(id)) != 0;
  }

  void insert(uint32_t id) {
    Page& page = page_for(id);
    uint64_t& word = page.words[word_of(id)];
    size_ += (word & bit(id)) == 0 ? 1 : 0;
    word |= bit(id);
    page.used_words |= bit(word_of(id));
  }

  // Returns the lowest member that is not below `from`, or kNoId.
  uint32_t seek(uint32_t from) const;

 private:
  static constexpr uint32_t kPageIds = 64 * 64;
  struct Page {
    uint64_t used_words = 0;
    std::array<uint64_t, 64> words{};

    uint32_t seek(uint32_t from) const;
  };

  static uint64_t bit(uint32_t number) { return uint64_t{1} << (number % 64); }
  static uint32_t word_of(uint32_t id) { return id / 64 % 64; }

  Page& page_for(uint32_t id) {
    const size_t page = id / kPageIds;
    if (page >= pages_.size() || !pages_[page]) add_page(page);
    return *pages_[page];
  }
  void add_page(size_t page);

  std::vector<std::unique_ptr<Page>> pages_;
  size_t used_pages_ = 0;
  size_t size_ = 0;
};

}  // namespace guccho::search::indexing
