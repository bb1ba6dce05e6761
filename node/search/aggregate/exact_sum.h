// A sum of doubles that is rounded only when it is read, and so does not depend on the order of its terms.
#pragma once

#include <vector>

#include "node/search/schema/wire.h"

namespace guccho::search::aggregate {

class ExactSum {
 public:
  void add(double term);
  void add_product(const ExactSum& a, const ExactSum& b);
  ExactSum negated() const;
  double value() const;
  size_t memory() const { return digits_.size() * sizeof(int32_t); }

  void save(WireWriter& out) const;
  // Adds a saved sum. Returns false for invalid bytes.
  bool merge(WireReader& in);

 private:
  void add_at(int place, int64_t amount);
  int32_t& digit_at(int place);

  // Digit i has the weight 2^(32 * (lowest_place_ + i)). With digits in [-2^31, 2^31), each number has only one
  // representation, apart from zeros at the ends.
  std::vector<int32_t> digits_;
  int lowest_place_ = 0;
  double non_finite_ = 0;  // the sum of the terms that are infinite or NaN
};

}  // namespace guccho::search::aggregate
