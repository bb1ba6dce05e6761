// One sample of a time series, and the buckets that aggregations divide the time into.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <span>

namespace guccho::series {

// Clients choose the unit. A sample's time is never negative.
using Time = int64_t;
inline constexpr Time kLatestTime = std::numeric_limits<Time>::max();
inline constexpr double kNan = std::numeric_limits<double>::quiet_NaN();

struct Sample {
  Time time;
  double value;
};

// Samples in the order of their times, which all differ.
using Run = std::span<const Sample>;

inline Run part_between(Run run, Time from, Time to) {
  if (run.empty() || (from <= run.front().time && run.back().time <= to)) return run;
  const auto begin = std::ranges::lower_bound(run, from, {}, &Sample::time);
  return {begin, std::ranges::upper_bound(begin, run.end(), to, {}, &Sample::time)};
}

constexpr Time saturating_sum(Time time, Time more) {
  return time > kLatestTime - more ? kLatestTime : time + more;
}

// Both ends belong to it. The first bucket is cut off at the time 0.
struct Bucket {
  Time start;
  Time last;

  constexpr Time end() const { return saturating_sum(last, 1); }
};

struct Grid {
  Time duration = 1;
  Time alignment = 0;

  constexpr Bucket bucket_of(Time time) const {
    const Time rest = (time - alignment) % duration;
    const Time start = time - (rest < 0 ? rest + duration : rest);
    return {std::max<Time>(start, 0), saturating_sum(start, duration - 1)};
  }
};

}  // namespace guccho::series
