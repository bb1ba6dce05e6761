// Doubles as text: as Valkey 9.1 printed them, stored as by printf, read back to the same value.
#include "node/base/real.h"

#include <gtest/gtest.h>

#include <bit>
#include <cmath>
#include <cstdio>

#include "node/base/random.h"

namespace guccho {
namespace {

std::string printed(double value) {
  RealText scratch;
  return std::string(print_real(value, scratch));
}

TEST(RealTest, Printed) {
  for (const std::string text :
       {"3.3", "-0.1", "0.000001", "1e-7", "-1.5e-6", "1.234567e-4", "0.001234567891", "1234.1234567",
        "1.23451234567e+4", "4.7e+18", "-123456789012345670000000", "1.2345678901234568e+24"}) {
    EXPECT_EQ(printed(std::stod(text)), text);
  }
  EXPECT_EQ(printed(-7), "-7");
  EXPECT_EQ(printed(0.5), "0.5");
  EXPECT_EQ(printed(0.0), "0");
  EXPECT_EQ(printed(-0.0), "-0");
  EXPECT_EQ(printed(HUGE_VAL), "inf");
  EXPECT_EQ(printed(-HUGE_VAL), "-inf");
  EXPECT_EQ(printed(std::nan("")), "nan");
  EXPECT_EQ(printed(4503599627370496.0), "4503599627370496");
  EXPECT_EQ(printed(1e16), "10000000000000000");
  EXPECT_EQ(printed(1e17), "100000000000000000");
  EXPECT_EQ(printed(-2.2250738585072014e-308), "-2.2250738585072014e-308");
}

TEST(RealTest, LikePrintfAndBack) {
  Rng rng(1);
  for (int i = 0; i < 200000; ++i) {
    const auto value = i % 2 ? std::bit_cast<double>(rng.next())
                             : static_cast<double>(static_cast<int64_t>(rng.next()) >> rng.below(64)) / 8;
    if (std::isnan(value)) continue;
    ASSERT_EQ(parse_real(printed(value)), value);
    if (value == std::trunc(value) && std::fabs(value) < 1e19) continue;
    char expected[64];
    std::snprintf(expected, sizeof expected, "%.17g", value);
    RealText scratch;
    ASSERT_EQ(print_stored_real(value, scratch), expected);
  }
}

TEST(RealTest, Refused) {
  for (const char* text : {"", " 1", "1 ", "+1", "nan", "1e999", "0x1", "1.5x", "-", "--1"}) {
    EXPECT_EQ(parse_real(text), std::nullopt) << text;
  }
  EXPECT_EQ(parse_real("-inf"), -HUGE_VAL);
}

}  // namespace
}  // namespace guccho
