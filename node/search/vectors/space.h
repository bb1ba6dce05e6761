// The stored form of a field's vectors, and their metric.
#pragma once

#include <algorithm>
#include <cmath>
#include <cstring>

#include "node/search/schema/definition.h"
#include "node/search/vectors/distance.h"
#include "node/search/vectors/prepared_vector.h"

namespace guccho::search::vectors {

class Space {
 public:
  // The most distances that graph code computes between two checks of its budget.
  static constexpr size_t kBatch = 32;

  explicit Space(const VectorOptions& options);

  const VectorOptions& options() const { return options_; }
  size_t bytes() const { return bytes_; }
  // The cost of a distance to a vector outside the cache, in the units of a budget.
  size_t cost() const { return 6 + bytes_ / 96; }

  // Widens narrow elements to floats, pads with zeros, and scales to length 1 for COSINE.
  PreparedVector prepare(std::string_view raw) const;
  bool equal(const void* a, const void* b) const { return std::memcmp(a, b, bytes_) == 0; }

  double distance(const void* a, const void* b) const { return distance(a, b, b); }
  double distance(const void* a, const void* b, const void* next) const {
    const double sum = kernel_(a, b, next, bytes_);
    if (options_.metric == Metric::kL2) return sum;
    if (std::isnan(sum)) return HUGE_VAL;  // products overflowed in both directions
    const double distance = has_doubles() ? 1 - sum : 1 - static_cast<float>(sum);
    return options_.metric == Metric::kCosine ? std::clamp(distance, 0.0, 2.0) : distance;
  }

 private:
  bool has_doubles() const { return options_.type == ElementType::kFloat64; }

  VectorOptions options_;
  size_t bytes_;
  Kernel kernel_;
};

}  // namespace guccho::search::vectors
