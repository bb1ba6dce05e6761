// Gives all documents of a selection to a sink, or the nearest ones.
#include "node/search/index/matcher.h"

#include "node/search/index/execution/knn_search.h"
#include "node/search/index/index.h"

namespace guccho::search {

class Matcher::Run {
 public:
  Run(indexing::Contents& contents, const Query& query, const Statistics* statistics)
      : contents_(contents), query_(query), statistics_(statistics) {}

  Result<Progress> step(const Visibility& visibility, size_t budget, MatchSink& sink) {
    if (!selection_) start();
    selection_->begin_step(visibility, budget);
    const Progress progress = nearest_ ? nearest_->step(sink) : give_all(sink);
    if (selection_->budget().overrun())
      return fail("Query takes too long for one document: use fewer or simpler terms");
    return progress;
  }

 private:
  // The constructor leaves this to the first step, so that the query sees all documents that were put until then.
  void start() {
    selection_.emplace(contents_, query_, statistics_);
    if (query_.knn) nearest_.emplace(contents_, *query_.knn, *selection_);
  }

  Progress give_all(MatchSink& sink) {
    if (!selection_->prepare(SIZE_MAX)) return Progress::kMore;
    while (selection_->find_next()) {
      if (selection_->is_tentative()) {
        selection_->rewind_to(selection_->id());
        return Progress::kBlocked;
      }
      selection_->give(sink);
    }
    return selection_->at_end() ? Progress::kDone : Progress::kMore;
  }

  indexing::Contents& contents_;
  const Query& query_;
  const Statistics* statistics_;
  std::optional<indexing::Selection> selection_;
  std::optional<indexing::KnnSearch> nearest_;
};

Matcher::Matcher(Index& index, const Query& query, const Statistics* statistics)
    : run_(std::make_unique<Run>(*index.contents_, query, statistics)) {}

Matcher::~Matcher() = default;

Result<Progress> Matcher::step(const Visibility& visibility, size_t budget, MatchSink& sink) {
  return run_->step(visibility, budget, sink);
}

}  // namespace guccho::search
