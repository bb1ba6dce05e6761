// The state of one aggregation over the samples of one bucket. It has the fields that RDB stores for a rule.
#pragma once

#include <cmath>
#include <optional>

#include "node/base/aggregation.h"
#include "node/types/series/sample.h"

namespace guccho::series {

// Returns nullopt for NaN.
inline std::optional<Sample> as_number(Sample sample) {
  return std::isnan(sample.value) ? std::nullopt : std::optional(sample);
}

struct Accumulator {
  Aggregation kind = Aggregation::kAvg;
  bool is_mean = false;       // avg: the sum has overflowed, so `value` is the mean
  bool has_previous = false;  // twa: a sample precedes the bucket
  uint64_t count = 0;         // of the samples that this kind takes. Most kinds skip NaN
  double value = 0;           // the sum, the maximum, the first or the last value, or the area of twa
  double second = 0;          // the minimum, the sum of squares, or twa's latest value
  Time area_start = 0;
  Time latest_time = 0;  // of twa

  // For twa, before the first sample: `previous` is the last sample with a number before `start`.
  void begin_after(Sample previous, Time start);
  // The accumulator of a later bucket, if no sample lies between the two.
  Accumulator continued_at(Time start) const;
  void add(Run run);
  // For twa, the area reaches `end` if there is a `next` sample. A NaN behind the bucket is none.
  double result(std::optional<Sample> next = std::nullopt, Time end = 0) const;

 private:
  void add_to_average(Run run);
  void add_to_area(Sample sample);
  double variance() const;
  double weighted_average(std::optional<Sample> next, Time end) const;
};

}  // namespace guccho::series
