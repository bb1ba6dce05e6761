// Any of many terms: those that match a pattern, or a list of tags.
#pragma once

#include "node/search/index/conditions/gathering_condition.h"
#include "node/search/index/conditions/word_hits.h"
#include "node/search/index/contents/term_walk.h"

namespace guccho::search::indexing {

class PatternCondition final : public GatheringCondition {
 public:
  // The patterns are folded like the terms of the space. Only words have `fields`.
  PatternCondition(Evaluation& evaluation, size_t space, std::vector<Pattern> patterns,
                   std::optional<TextFields> fields);

  size_t test_cost() const override;
  size_t bytes() const override { return documents_.bytes() + terms_.bytes(); }
  void append_positions(Positions& out) override;

 private:
  bool gather_step(Budget& budget) override;
  bool gather_pattern(const Pattern& pattern, Budget& budget);
  bool test() override;
  bool accepts(const Term& term);
  double unweighted_score() override;

  size_t space_;
  std::vector<Pattern> patterns_;
  std::span<Pattern> exact_;  // sorted by text
  std::span<Pattern> inexact_;
  std::optional<WordHits> hits_;

  IdSet terms_;
  size_t next_pattern_ = 0;
  std::optional<TermWalk> walk_;  // for that pattern
};

}  // namespace guccho::search::indexing
