// The conditions of a query.
#pragma once

#include "node/search/index/conditions/gathering_condition.h"
#include "node/search/index/conditions/vector_condition.h"

namespace guccho::search::indexing {

struct Plan {
  ConditionPtr root;
  // These point into the tree.
  std::vector<GatheringCondition*> gathering;
  std::vector<VectorCondition*> vector_ranges;
};

Plan make_plan(Contents& contents, const Query& query, Evaluation& evaluation);

}  // namespace guccho::search::indexing
