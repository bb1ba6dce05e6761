// The exact sum behind SUM, AVG and STDDEV.
#include <gtest/gtest.h>

#include <cfloat>
#include <cmath>

#include "node/base/random.h"
#include "node/search/aggregate/exact_sum.h"

namespace guccho::search::aggregate::sum_test {
namespace {

double total_of(std::initializer_list<double> terms) {
  ExactSum sum;
  for (const double term : terms) sum.add(term);
  return sum.value();
}

double random_double(Rng& rng) {
  const auto number = std::bit_cast<double>(rng.next());
  return std::isfinite(number) ? number : 0;
}

TEST(ExactSum, CoversAllDoubles) {
  EXPECT_EQ(total_of({}), 0);
  EXPECT_EQ(total_of({DBL_MAX, DBL_TRUE_MIN, -DBL_MAX}), DBL_TRUE_MIN);
  EXPECT_EQ(total_of({DBL_MAX, DBL_MAX, -DBL_MAX}), DBL_MAX);
  EXPECT_EQ(total_of({DBL_MAX, DBL_MAX}), INFINITY);
  EXPECT_EQ(total_of({1, -INFINITY}), -INFINITY);
  EXPECT_TRUE(std::isnan(total_of({INFINITY, -INFINITY})));
}

TEST(ExactSum, TermsCancelExactlyAcrossSavedSums) {
  Rng rng(1);
  for (int round = 0; round < 500; ++round) {
    const double kept = random_double(rng);
    ExactSum here;
    ExactSum there;
    here.add(kept);
    for (int i = 0; i < 20; ++i) {
      const double term = random_double(rng);
      here.add(term);
      there.add(term);
    }
    std::string bytes;
    WireWriter out(bytes);
    there.negated().save(out);
    WireReader in(bytes);
    ASSERT_TRUE(here.merge(in));
    ASSERT_EQ(here.value(), kept);
  }
}

}  // namespace
}  // namespace guccho::search::aggregate::sum_test
