// Turns the steps of FT.AGGREGATE into a plan.
#pragma once

#include "node/search/aggregate/columns.h"
#include "node/search/aggregate/steps.h"

namespace guccho::search::aggregate {

Result<Plan> make_plan(const Definition& definition, const Statement& statement, const Query& query);
// For rows that do not come from one query. They begin with these columns.
Result<Plan> make_plan(const Statement& statement, Columns columns);

}  // namespace guccho::search::aggregate
