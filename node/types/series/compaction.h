// Applies a change of a series to one of its rules. The rule's state depends only on the series itself, and not on
// whether its destination exists.
#pragma once

#include <vector>

#include "node/types/series/series.h"

namespace guccho::series {

// For a sample that is later than all others. Returns the bucket that it has closed, if that has a result.
std::optional<Sample> feed_rule(Rule& rule, Sample sample);

// The result of the open bucket so far.
std::optional<Sample> open_result(const Rule& rule);

// The destination gets this value at `from`. Without a value, it loses its samples between the two times.
struct Correction {
  Time from;
  Time to;
  std::optional<double> value;
};
// For any other change: the series has gained, changed or lost the samples at these two times, and lost all between.
std::vector<Correction> correct_rule(Rule& rule, const Series& series, Time from, Time to);

}  // namespace guccho::series
