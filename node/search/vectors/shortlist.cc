// Sorts a search's documents, and drops duplicates and those that have changed.
#include "node/search/vectors/shortlist.h"

namespace guccho::search::vectors {

size_t Shortlist::add(DocumentId id, double distance) {
  constexpr size_t kSortCost = 10;
  if (distance > cutoff_ || too_many_ties_) return 1;
  entries_.push_back({distance, id, store_.version(id)});
  if (entries_.size() == 2 * (size_ + kMostTies)) compact();
  return kSortCost;
}

void Shortlist::compact() {
  std::erase_if(entries_, [&](const Entry& entry) { return entry.version != store_.version(entry.id); });
  std::sort(entries_.begin(), entries_.end());
  entries_.erase(std::unique(entries_.begin(), entries_.end()), entries_.end());
  if (entries_.size() <= size_) return;
  cutoff_ = entries_[size_ - 1].distance;
  while (entries_.back().distance > cutoff_) entries_.pop_back();
  too_many_ties_ |= entries_.size() > size_ + kMostTies;
}

std::vector<Neighbor> Shortlist::nearest(size_t k, const DocumentFilter& filter) {
  compact();
  std::vector<Neighbor> found;
  found.reserve(std::min(k, entries_.size()));
  for (const Entry& entry : entries_) {
    if (found.size() >= k && entry.distance > found.back().distance) break;
    if (!filter || filter(entry.id)) found.push_back({entry.id, entry.distance});
  }
  return found;
}

}  // namespace guccho::search::vectors
