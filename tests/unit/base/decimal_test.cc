// write_decimal() against the standard library.
#include "node/base/decimal.h"

#include <gtest/gtest.h>

#include <array>
#include <string>

#include "node/base/random.h"

namespace guccho {
namespace {

void expect_as_to_string(uint64_t bits) {
  std::array<char, kDecimalRoom> text{};
  EXPECT_EQ(std::string(text.data(), write_decimal(text.data(), bits)), std::to_string(bits));
  const auto with_sign = static_cast<int64_t>(bits);
  EXPECT_EQ(std::string(text.data(), write_decimal(text.data(), with_sign)), std::to_string(with_sign));
}

TEST(Decimal, EachNumberOfFourDigitsInEachPlace) {
  for (uint64_t factor = 1; factor <= 1'000'000'000'000; factor *= 10'000) {
    for (uint64_t value = 0; value <= 10'000; ++value) expect_as_to_string(value * factor);
  }
}

TEST(Decimal, BoundsAndRandomNumbersOfEachLength) {
  Rng random(1);
  for (uint64_t power = 1, digits = 1; digits <= 20; ++digits, power *= 10) {
    for (const uint64_t value : {power - 1, power, 0 - power, 1 - power}) expect_as_to_string(value);
    for (int i = 0; i < 200; ++i) expect_as_to_string(random.below(power));
  }
  for (const uint64_t value : {uint64_t{INT64_MAX}, uint64_t{INT64_MAX} + 1, UINT64_MAX}) expect_as_to_string(value);
}

}  // namespace
}  // namespace guccho
