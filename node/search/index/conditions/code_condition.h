// A range of numbers, or a circle on the earth.
#pragma once

#include "node/search/index/conditions/gathering_condition.h"
#include "node/search/index/contents/geo.h"

namespace guccho::search::indexing {

class CodeCondition final : public GatheringCondition {
 public:
  CodeCondition(Evaluation& evaluation, const NumericRange& range);
  CodeCondition(Evaluation& evaluation, const GeoCircle& circle);

  size_t test_cost() const override { return 2; }

 private:
  bool gather_step(Budget& budget) override;
  bool test() override;
  bool contains(Code code);

  size_t field_;
  std::optional<Point> centre_;
  double metres_ = 0;
  std::vector<CodeRange> ranges_;
  size_t next_range_ = 0;
  std::optional<CodeEntry> next_entry_;  // within that range
};

}  // namespace guccho::search::indexing
