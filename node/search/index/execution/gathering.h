// Lets the conditions of a query gather in turns, for as long as that is cheaper than testing the candidates.
#pragma once

#include "node/search/index/execution/plan.h"

namespace guccho::search::indexing {

// The narrowest condition completes first and lowers the estimate, which stops the wider ones.
class Gathering {
 public:
  // Beyond it, the query tests more candidates instead.
  static constexpr size_t kMostBytes = size_t{64} << 20;

  explicit Gathering(const Plan& plan) : root_(*plan.root), conditions_(plan.gathering), spent_(conditions_.size()) {}

  // Returns true once no condition should go on, for a caller that tests at most `most_tests` candidates.
  bool step(size_t most_tests, Budget& budget);

 private:
  bool take_turn(size_t place, Budget& budget);

  Condition& root_;
  std::span<GatheringCondition* const> conditions_;
  std::vector<size_t> spent_;
  size_t bytes_ = 0;

  // The state of the current round.
  size_t next_ = 0;
  size_t tests_ = 0;
  bool any_gathered_ = false;
};

}  // namespace guccho::search::indexing
