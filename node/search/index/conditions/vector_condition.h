// VECTOR_RANGE. It measures each candidate and uses no graph, so its result is exact.
#pragma once

#include "node/search/index/conditions/condition.h"

namespace guccho::search::indexing {

class VectorCondition final : public Condition {
 public:
  VectorCondition(Evaluation& evaluation, const VectorRange& range)
      : Condition(evaluation),
        range_(range),
        vectors_(*evaluation.contents.vectors[range.field]),
        centre_(vectors_.prepare(range.vector)) {}

  // It exceeds that of all other leaves, so that an intersection measures distances last.
  size_t estimate() override { return Condition::estimate() + 1; }

  void yield_distance(std::span<double> distances) {
    if (range_.distance_place && matches()) distances[*range_.distance_place] = *distance_;
  }

 private:
  bool test() override {
    distance_ = vectors_.distance(evaluation_.id, centre_, evaluation_.budget.left);
    return distance_ && *distance_ <= range_.radius;
  }

  const VectorRange& range_;
  const VectorIndex& vectors_;
  PreparedVector centre_;
  std::optional<double> distance_;
};

}  // namespace guccho::search::indexing
