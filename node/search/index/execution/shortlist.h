// The nearest documents that a KNN query has seen, by distance and then by key.
#pragma once

#include <set>

#include "node/search/schema/document.h"

namespace guccho::search::indexing {

class Shortlist {
 public:
  struct Entry {
    double distance = 0;
    std::string key;
    DocumentId id = 0;

    auto operator<=>(const Entry&) const = default;
  };

  explicit Shortlist(size_t capacity) : capacity_(capacity) {}

  size_t capacity() const { return capacity_; }
  bool empty() const { return entries_.empty(); }
  // Whether farther documents may exist beside those of the list.
  bool is_cut() const { return farthest_.has_value(); }
  const Entry& nearest() const { return *entries_.begin(); }
  void pop_nearest() { entries_.erase(entries_.begin()); }

  // Returns false for a document beyond the cut.
  bool offer(double distance, std::string_view key, DocumentId id) {
    if (farthest_ && std::tie(distance, key) > std::tie(farthest_->distance, farthest_->key)) return false;
    entries_.insert({distance, std::string(key), id});
    if (entries_.size() > capacity_) entries_.erase(std::prev(entries_.end()));
    if (entries_.size() == capacity_) farthest_ = *entries_.rbegin();
    return true;
  }

 private:
  size_t capacity_;
  std::set<Entry> entries_;
  std::optional<Entry> farthest_;
};

}  // namespace guccho::search::indexing
