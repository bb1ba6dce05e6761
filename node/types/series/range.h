// The rows that TS.RANGE and its kin answer for one series.
#pragma once

#include <functional>

#include "node/types/series/view.h"

namespace guccho::series {

inline constexpr size_t kMostAggregations = 16;

struct RangeQuery {
  Time from = 0;
  Time to = kLatestTime;
  bool is_reverse = false;
  bool wants_latest = false;
  uint64_t most_rows = UINT64_MAX;
  SampleFilter filter;

  std::vector<Aggregation> aggregations;  // empty: each sample is a row
  Grid grid;
  Time label_offset = 0;  // from a bucket's start to the time of its row
  bool shows_empty = false;
};

// `is_empty`: no sample has caused the row. The sink returns false to end the query.
using RowSink = std::function<bool(Time time, std::span<const double> values, bool is_empty)>;

// `latest` is the open bucket of the rule that fills the series.
void read_range(const Series& series, std::optional<Sample> latest, const RangeQuery& query, const RowSink& sink);

}  // namespace guccho::series
