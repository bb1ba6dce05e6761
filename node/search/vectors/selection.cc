// The choice of edges, in steps.
#include "node/search/vectors/selection.h"

namespace guccho::search::vectors {

void Selection::start(VertexId vertex, size_t limit) {
  vertex_ = vertex;
  choices_left_ = limit;
  measured_ = decided_ = compared_ = 0;
  entries_.clear();
  chosen_.clear();
  rejected_.clear();
}

size_t Selection::advance() {
  if (measured_ < entries_.size()) return measure();
  size_t count = 0;
  for (; count < Space::kBatch && !done(); ++count) compare_once();
  return count * store_.space().cost() / 2;  // these vectors are in the cache
}

size_t Selection::measure() {
  constexpr size_t kSortCost = 5;
  size_t count = 0;
  for (; count < Space::kBatch && measured_ < entries_.size(); ++measured_) {
    Entry& entry = entries_[measured_];
    if (!std::isnan(entry.distance)) continue;
    const VertexId next = entries_[std::min(measured_ + 1, entries_.size() - 1)].id;
    entry.distance = store_.space().distance(store_.vector(vertex_), store_.vector(entry.id), store_.vector(next));
    ++count;
  }
  const size_t cost = count * store_.space().cost();
  if (measured_ < entries_.size()) return cost;
  std::ranges::sort(entries_, {}, &Entry::distance);
  return cost + entries_.size() * kSortCost;
}

void Selection::compare_once() {
  const Entry& entry = entries_[decided_];
  if (entry.fixed || compared_ == chosen_.size()) {
    if (!entry.fixed) --choices_left_;
    decide(chosen_);
    return;
  }
  const double between = store_.space().distance(store_.vector(entry.id), store_.vector(chosen_[compared_++]));
  // Vectors that differ only by rounding would otherwise spend all their edges on each other.
  if (between < entry.distance || (between == 0 && entry.distance == 0)) decide(rejected_);
}

void Selection::decide(std::vector<VertexId>& list) {
  list.push_back(entries_[decided_++].id);
  compared_ = 0;
}

}  // namespace guccho::search::vectors
