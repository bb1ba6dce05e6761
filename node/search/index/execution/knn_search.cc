// Runs the phases of a KNN query.
#include "node/search/index/execution/knn_search.h"

#include <cmath>

namespace guccho::search::indexing {

KnnSearch::KnnSearch(const Contents& contents, const Knn& knn, Selection& selection)
    : contents_(contents),
      knn_(knn),
      options_(contents.definition->fields[knn.field].vector),
      vectors_(*contents.vectors[knn.field]),
      selection_(selection),
      target_(vectors_.prepare(knn.vector)) {
  start_round(knn.k);
}

void KnnSearch::start_round(size_t capacity) {
  shortlist_ = Shortlist(capacity);
  selection_.rewind_to(0);
  phase_ = options_.algorithm == Algorithm::kHnsw && knn_.policy != HybridPolicy::kScan ? Phase::kGraph : Phase::kScan;
}

Progress KnnSearch::step(MatchSink& sink) {
  if (knn_.k == 0) return Progress::kDone;
  if (phase_ == Phase::kGraph && !search_graph()) return Progress::kMore;
  if (phase_ == Phase::kScan && !scan()) return Progress::kMore;
  return give(sink);
}

// With m matches among n vectors, a scan measures m distances, and the graph about ef * M * n / m.
size_t KnnSearch::longest_cheap_scan() const {
  const size_t ef = std::max<size_t>(shortlist_.capacity(), knn_.ef.value_or(options_.ef_runtime));
  return static_cast<size_t>(std::sqrt(static_cast<double>(ef) * options_.m * static_cast<double>(vectors_.size())));
}

bool KnnSearch::search_graph() {
  if (!graph_search_) {
    if (!selection_.prepare(longest_cheap_scan())) return false;
    graph_search_ =
        vectors_.search(target_, {.k = shortlist_.capacity(),
                                  .ef = knn_.ef.value_or(0),
                                  .matches = knn_.policy == HybridPolicy::kGraph ? SIZE_MAX : selection_.estimate()});
  }
  DocumentFilter filter;
  if (!selection_.has_all_documents() || !given_.empty()) {
    filter = [this](DocumentId id) { return !given_.contains(id) && selection_.test(id); };
  }
  const NearestSearch::Outcome outcome = graph_search_->step(selection_.budget().left, filter);
  if (outcome == NearestSearch::Outcome::kMore) return false;

  phase_ = outcome == NearestSearch::Outcome::kDone ? Phase::kGive : Phase::kScan;
  if (phase_ == Phase::kGive) {
    for (const auto [id, distance] : graph_search_->neighbors())
      shortlist_.offer(distance, contents_.records[id]->name(), id);
  }
  graph_search_.reset();
  return true;
}

bool KnnSearch::scan() {
  if (!selection_.prepare(SIZE_MAX)) return false;
  while (selection_.find_next()) {
    const DocumentId id = selection_.id();
    if (given_.contains(id)) continue;
    const std::optional<double> distance = distance_of(id);
    if (distance && shortlist_.offer(*distance, selection_.key(), id)) selection_.budget().spend(kLookupCost);
  }
  if (!selection_.at_end()) return false;
  phase_ = Phase::kGive;
  return true;
}

Progress KnnSearch::give(MatchSink& sink) {
  while (!shortlist_.empty()) {
    const DocumentId id = shortlist_.nearest().id;
    const std::optional<double> distance = selection_.test(id) ? distance_of(id) : std::nullopt;
    const bool unchanged = distance == shortlist_.nearest().distance;
    if (unchanged && selection_.is_tentative()) return Progress::kBlocked;
    shortlist_.pop_nearest();
    if (unchanged) {
      selection_.give(sink, distance);
      given_.insert(id);
      if (given_.size() == knn_.k) return Progress::kDone;
    } else if (distance && shortlist_.offer(*distance, selection_.key(), id)) {
      continue;  // The list is no shorter, so ending the step here could repeat forever.
    }
    if (selection_.budget().exhausted()) return Progress::kMore;
  }
  if (!shortlist_.is_cut()) return Progress::kDone;
  start_round(2 * shortlist_.capacity());
  return Progress::kMore;
}

}  // namespace guccho::search::indexing
