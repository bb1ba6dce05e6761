// Merges the partial results of FT.SEARCH into one page.
#pragma once

#include <deque>
#include <queue>
#include <set>

#include "node/search/request/search_reply.h"

namespace guccho::search {

// It decodes all hits, selects the best distinct ones, and takes the page from those. With KNN, the best hits are the
// nearest, and only the page follows SORTBY. It sorts with heaps, since they can stop after any hit.
class SearchMerger final : public Merger {
 public:
  SearchMerger(const SearchPlan& plan, std::vector<std::string> partials);

  Result<bool> step(size_t budget) override;
  bool write(resp::ReplyWriter& reply, size_t most_rows) override;
  size_t reply_bytes(size_t most_rows) const override;
  size_t memory() const override;
  size_t ranked_hits() const override { return skipped_ + page_.size(); }

 private:
  struct Later {
    HitOrder order;
    bool operator()(const SearchHit* a, const SearchHit* b) const { return order.before(*b, *a); }
  };
  using Queue = std::priority_queue<const SearchHit*, std::vector<const SearchHit*>, Later>;

  // Those that return a bool return false for damaged bytes.
  bool open_next_partial();
  bool decode_next();
  void select_next();
  bool page_next();

  const SearchPlan& plan_;
  std::vector<std::string> partials_;
  size_t opened_ = 0;
  WireReader in_{{}};
  uint64_t uncollected_ = 0;  // the matches of the open partial result, less its decoded hits
  uint64_t total_ = 0;

  std::deque<SearchHit> hits_;
  Queue decoded_;
  Queue selected_;
  std::set<std::string_view> selected_keys_;
  size_t skipped_ = 0;
  std::vector<PageEntry> page_;
};

}  // namespace guccho::search
