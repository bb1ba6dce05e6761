// Interpolates between centroids.
#include "node/types/t_digest/estimates.h"

#include <cmath>
#include <numeric>

namespace guccho::t_digest {

Estimates::Estimates(const sketches::Sketch& sketch) {
  const Digest digest = Digest::compressed_copy_of(sketch);
  steps_.reserve(digest.centroids.size() + 2);
  steps_.push_back({digest.shape.min, 0, 0});
  double begin = 0;
  for (const Centroid& centroid : digest.centroids) {
    steps_.push_back({centroid.mean, centroid.weight, begin});
    begin += centroid.weight;
  }
  steps_.push_back({digest.shape.max, 0, begin});
}

double Estimates::value_at(double position) const {
  if (position < 1) return min();
  if (position >= weight() - 1) return max();
  const auto next = std::ranges::upper_bound(steps_, position, {}, &Step::flat_begin);
  const Step& step = next[-1];
  if (position <= step.flat_end()) return step.mean;
  return mean_of({step.mean, next->flat_begin() - position}, {next->mean, position - step.flat_end()});
}

double Estimates::position_of(double value) const {
  if (value < min()) return 0;
  if (value > max()) return weight();
  const auto equal = std::ranges::equal_range(steps_, value, {}, &Step::mean);
  if (!equal.empty()) return std::midpoint(equal.front().begin, equal.back().begin + equal.back().weight);
  const Step& low = equal.begin()[-1];
  const Step& high = *equal.begin();
  const double span = high.flat_begin() - low.flat_end();
  const double rise = span * (value - low.mean);
  if (std::isfinite(rise) && std::isfinite(high.mean - low.mean)) return low.flat_end() + rise / (high.mean - low.mean);
  return low.flat_end() + span * ((value / 2 - low.mean / 2) / (high.mean / 2 - low.mean / 2));
}

double Estimates::mean_between(double low_position, double high_position) const {
  const double total = high_position - low_position;
  double sum = 0;
  double sum_of_shares = 0;  // it cannot overflow, but it is less exact
  for (const Step& step : steps_) {
    const double within = std::min(step.begin + step.weight, high_position) - std::max(step.begin, low_position);
    if (within <= 0) continue;
    sum += step.mean * within;
    sum_of_shares += step.mean * (within / total);
  }
  return std::isfinite(sum) ? sum / total : sum_of_shares;
}

}  // namespace guccho::t_digest
