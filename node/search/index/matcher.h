// Runs a query on one index, in steps between which the index may change.
#pragma once

#include <memory>

#include "node/search/index/match.h"

namespace guccho::search {

class Index;
struct Query;
struct Statistics;

// A document that matches throughout is given exactly once, and each match holds in the step that gives it.
class Matcher {
 public:
  // The arguments must outlive the matcher. Without `statistics`, all scores are 0.
  Matcher(Index& index, const Query& query, const Statistics* statistics);
  ~Matcher();

  Result<Progress> step(const Visibility& visibility, size_t budget, MatchSink& sink);

 private:
  class Run;
  std::unique_ptr<Run> run_;
};

}  // namespace guccho::search
