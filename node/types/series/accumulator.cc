// Each result depends only on the order of the samples, so replicas agree however their chunks are cut.
#include "node/types/series/accumulator.h"

#include <cmath>

namespace guccho::series {
namespace {

double interpolate(Sample before, Sample after, Time time) {
  return before.value + static_cast<double>(time - before.time) * (after.value - before.value) /
                            static_cast<double>(after.time - before.time);
}

double area_between(Sample first, Sample second) {
  return (first.value + second.value) * static_cast<double>(second.time - first.time) / 2;
}

}  // namespace

void Accumulator::begin_after(Sample previous, Time start) {
  has_previous = true;
  latest_time = previous.time;
  second = previous.value;
  area_start = start;
}

Accumulator Accumulator::continued_at(Time start) const {
  Accumulator next{.kind = kind};
  if (kind == Aggregation::kTwa && (count != 0 || has_previous)) next.begin_after({latest_time, second}, start);
  return next;
}

void Accumulator::add(Run run) {
  const auto for_each_number = [this, run](const auto& take) {
    for (const Sample sample : run) {
      if (std::isnan(sample.value)) continue;
      take(sample);
      ++count;
    }
  };
  switch (kind) {
    case Aggregation::kMin:
    case Aggregation::kMax:
    case Aggregation::kRange:
      return for_each_number([this](Sample sample) {
        value = count == 0 ? sample.value : std::max(value, sample.value);
        second = count == 0 ? sample.value : std::min(second, sample.value);
      });
    case Aggregation::kSum:
      return for_each_number([this](Sample sample) { value += sample.value; });
    case Aggregation::kAvg:
      return add_to_average(run);
    case Aggregation::kCount:
      return for_each_number([](Sample) {});
    case Aggregation::kFirst:
      return for_each_number([this](Sample sample) { value = count == 0 ? sample.value : value; });
    case Aggregation::kLast:
      return for_each_number([this](Sample sample) { value = sample.value; });
    case Aggregation::kStdP:
    case Aggregation::kStdS:
    case Aggregation::kVarP:
    case Aggregation::kVarS:
      return for_each_number([this](Sample sample) {
        value += sample.value;
        second += sample.value * sample.value;
      });
    case Aggregation::kTwa:
      return for_each_number([this](Sample sample) { add_to_area(sample); });
    case Aggregation::kCountNan:
      for (const Sample sample : run) count += std::isnan(sample.value) ? 1 : 0;
      return;
    case Aggregation::kCountAll:
      count += run.size();
  }
}

// A NaN or an overflow shows in the sum, so the usual run needs no test for each sample.
void Accumulator::add_to_average(Run run) {
  double sum = value;
  for (const Sample& sample : run) sum += sample.value;
  if (!is_mean && std::isfinite(sum)) {
    value = sum;
    count += run.size();
    return;
  }
  for (const Sample& sample : run) {
    if (std::isnan(sample.value)) continue;
    const auto before = static_cast<double>(count++);
    if (!is_mean && before != 0 && std::isinf(value + sample.value)) {
      is_mean = true;
      value /= before;
    }
    value = is_mean ? value * (before / (before + 1)) + sample.value / (before + 1) : value + sample.value;
  }
}

void Accumulator::add_to_area(Sample sample) {
  const Sample latest{latest_time, second};
  if (count != 0) {
    value += area_between(latest, sample);
  } else if (has_previous) {
    value += area_between({area_start, interpolate(latest, sample, area_start)}, sample);
  } else {
    area_start = sample.time;
  }
  latest_time = sample.time;
  second = sample.value;
}

double Accumulator::variance() const {
  const auto n = static_cast<double>(count);
  const double mean = value / n;
  const double of_population = std::max((second - 2 * value * value / n + mean * mean * n) / n, 0.0);
  if (kind == Aggregation::kStdP || kind == Aggregation::kVarP) return of_population;
  return count == 1 ? 0 : of_population * n / (n - 1);
}

double Accumulator::weighted_average(std::optional<Sample> next, Time end) const {
  const Sample latest{latest_time, second};
  if (count == 0)
    return has_previous && next ? (interpolate(latest, *next, area_start) + interpolate(latest, *next, end)) / 2 : kNan;
  const Time area_end = next ? end : latest.time;
  if (area_end == area_start) return latest.value;
  const double rest = next ? area_between(latest, {end, interpolate(latest, *next, end)}) : 0;
  return (value + rest) / static_cast<double>(area_end - area_start);
}

double Accumulator::result(std::optional<Sample> next, Time end) const {
  const auto unless_empty = [this](double number) { return count == 0 ? kNan : number; };
  switch (kind) {
    case Aggregation::kMin:
      return unless_empty(second);
    case Aggregation::kMax:
    case Aggregation::kFirst:
    case Aggregation::kLast:
      return unless_empty(value);
    case Aggregation::kRange:
      return unless_empty(value - second);
    case Aggregation::kSum:
      return value;
    case Aggregation::kAvg:
      return unless_empty(is_mean ? value : value / static_cast<double>(count));
    case Aggregation::kStdP:
    case Aggregation::kStdS:
      return unless_empty(std::sqrt(variance()));
    case Aggregation::kVarP:
    case Aggregation::kVarS:
      return unless_empty(variance());
    case Aggregation::kTwa:
      return weighted_average(next, end);
    case Aggregation::kCount:
    case Aggregation::kCountNan:
    case Aggregation::kCountAll:
      break;
  }
  return static_cast<double>(count);
}

}  // namespace guccho::series
