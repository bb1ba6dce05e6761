// Finds the k nearest documents of a selection, in the graph or by a scan.
#pragma once

#include "node/search/index/execution/selection.h"
#include "node/search/index/execution/shortlist.h"

namespace guccho::search::indexing {

// It fills a shortlist, then tests each entry again as it gives it. If writes have left too few entries, it starts
// over with a list of twice the size, so it ends even under constant writes.
class KnnSearch {
 public:
  KnnSearch(const Contents& contents, const Knn& knn, Selection& selection);

  Progress step(MatchSink& sink);

 private:
  enum class Phase : uint8_t { kGraph, kScan, kGive };

  void start_round(size_t capacity);
  // These two return true when they have changed the phase.
  bool search_graph();
  bool scan();
  Progress give(MatchSink& sink);

  size_t longest_cheap_scan() const;
  std::optional<double> distance_of(DocumentId id) { return vectors_.distance(id, target_, selection_.budget().left); }

  const Contents& contents_;
  const Knn& knn_;
  const VectorOptions& options_;
  const VectorIndex& vectors_;
  Selection& selection_;
  PreparedVector target_;

  Phase phase_ = Phase::kGraph;
  std::unique_ptr<NearestSearch> graph_search_;
  Shortlist shortlist_{0};
  IdSet given_;
};

}  // namespace guccho::search::indexing
