// The formulas of the scorers.
#pragma once

#include "node/search/index/contents/record.h"
#include "node/search/index/statistics.h"
#include "node/search/query/query.h"

namespace guccho::search::indexing {

class Scoring {
 public:
  // Without `statistics`, no scores are wanted.
  Scoring(Scorer scorer, const Statistics* statistics);

  bool wanted() const { return statistics_ != nullptr; }

  // The inverse document frequency.
  double rarity(std::string_view term_name) const;
  double of_term(double rarity, double frequency, const Record& record) const;
  double of_alternatives(double a, double b) const { return scorer_ == Scorer::kDisMax ? std::max(a, b) : a + b; }
  // It is never NaN, so scores can be sorted.
  double of_document(double root_score, const Record& record) const;

 private:
  double normalize(double root_score, const Record& record) const;

  Scorer scorer_;
  const Statistics* statistics_;
  double average_length_ = 1;
};

}  // namespace guccho::search::indexing
