// Runs the rounds of gathering.
#include "node/search/index/execution/gathering.h"

namespace guccho::search::indexing {
namespace {

constexpr size_t kShortestTurn = 64;
constexpr size_t kLongestTurn = 4096;

}  // namespace

bool Gathering::step(size_t most_tests, Budget& budget) {
  while (true) {
    if (next_ == 0) {
      tests_ = std::min(most_tests, root_.estimate());
      any_gathered_ = false;
    }
    while (next_ < conditions_.size()) {
      if (!take_turn(next_++, budget)) continue;
      any_gathered_ = true;
      if (budget.exhausted()) return false;
    }
    next_ = 0;
    if (!any_gathered_) return true;
  }
}

bool Gathering::take_turn(size_t place, Budget& budget) {
  GatheringCondition& condition = *conditions_[place];
  if (condition.complete() || bytes_ > kMostBytes || spent_[place] >= tests_ * condition.test_cost()) return false;

  const size_t allowed = std::clamp(std::min(spent_[place] / 2, budget.left), kShortestTurn, kLongestTurn);
  Budget turn{allowed};
  bytes_ -= condition.bytes();
  condition.gather(turn);
  bytes_ += condition.bytes();
  spent_[place] += allowed - turn.left;
  budget.spend(allowed - turn.left + turn.excess);
  if (turn.overrun()) budget = turn;
  return true;
}

}  // namespace guccho::search::indexing
