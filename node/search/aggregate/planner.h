// Turns the steps of FT.AGGREGATE into a plan.
#pragma once

#include "node/search/aggregate/plan.h"
#include "node/search/aggregate/steps.h"

namespace guccho::search::aggregate {

Result<Plan> make_plan(const Definition& definition, const Statement& statement, const Query& query);

}  // namespace guccho::search::aggregate
