// Runs APPLY and FILTER on a row.
#include "node/search/aggregate/plan.h"

namespace guccho::search::aggregate {

Result<bool> run_transforms(std::span<const Transform> transforms, Row& row, Work& work) {
  work.begin_row();
  for (const Transform& transform : transforms) {
    Result<Value> value = evaluate(transform.expression, row, work);
    if (!value) return std::unexpected(value.error());
    if (transform.target) {
      row.values[*transform.target] = std::move(*value);
    } else if (!value->is_true()) {
      return false;
    }
  }
  return true;
}

}  // namespace guccho::search::aggregate
