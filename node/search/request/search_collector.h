// Keeps the best hits of one worker for FT.SEARCH.
#pragma once

#include <map>

#include "node/search/request/hit.h"
#include "node/search/request/hit_content.h"

namespace guccho::search {

class SearchCollector final : public Collector {
 public:
  static constexpr size_t kMostBytes = size_t{256} << 20;

  SearchCollector(const SearchPlan& plan, const Index& index, KeyReader& keys);

  size_t add(const Match& match) override;
  Status end_step() override;
  size_t memory() const override { return bytes_; }
  std::string take_partial() override;

 private:
  struct Kept {
    SearchHit hit;  // refers to the texts here, and to the key in `kept_`
    std::string sort_text;
    std::string content;
    std::vector<double> distances;
    bool is_unread = false;

    size_t bytes() const;
  };

  SearchHit hit_of(const Match& match);
  HitSortKey sort_key(const Match& match);
  void keep(const SearchHit& hit, std::span<const double> distances);
  Kept& make_room(std::string_view key);
  auto heap_order() const {
    return [order = order_](const Kept* a, const Kept* b) { return order.before(a->hit, b->hit); };
  }

  const SearchPlan& plan_;
  const Index& index_;
  KeyReader& keys_;
  ContentReader contents_;
  HitOrder order_;
  size_t capacity_;

  std::map<std::string, Kept, std::less<>> kept_;
  std::vector<Kept*> heap_;    // the worst hit is first
  std::vector<Kept*> unread_;  // the hits of this step
  std::string loaded_sort_text_;
  uint64_t total_ = 0;
  size_t bytes_ = 0;
  size_t cost_ = 0;   // of the current match
  size_t read_cost_;  // the estimate for the content of one hit
};

}  // namespace guccho::search
