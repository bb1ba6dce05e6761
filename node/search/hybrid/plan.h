// FT.HYBRID, resolved against a definition.
//
// Each side is an aggregation that loads all columns and keeps its best rows. The fused rows then run through the
// client's steps.
#pragma once

#include "node/search/aggregate/plan.h"
#include "node/search/hybrid/statement.h"

namespace guccho::search::hybrid {

struct Side {
  Query query;
  aggregate::Plan plan;
  aggregate::Column score = 0;  // for the vectors it has the distance until the fusion
};

struct HybridPlan {
  Side text;
  Side vector;
  aggregate::Plan steps;
  aggregate::Column key = 0;
  aggregate::Column fused_score = 0;
  Fusion fusion;
  Metric metric = Metric::kL2;
  std::optional<Millis> timeout;
};

Result<HybridPlan> plan_hybrid(const Definition& definition, const Statement& statement);

}  // namespace guccho::search::hybrid
