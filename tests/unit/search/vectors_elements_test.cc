// The element types of vectors, and their distances on each instruction set of this CPU.
#include <gtest/gtest.h>
#include <hwy/targets.h>

#include <cmath>

#include "node/base/random.h"
#include "node/search/vectors/elements.h"
#include "node/search/vectors/space.h"

namespace guccho::search::vectors_elements_test {

using enum ElementType;
using namespace std::string_view_literals;

double distance_between(ElementType type, Metric metric, const std::vector<double>& a, const std::vector<double>& b) {
  const vectors::Space space({.type = type, .metric = metric, .dimensions = static_cast<uint32_t>(a.size())});
  const auto prepare = [&](const std::vector<double>& numbers) {
    std::string unaligned = "x";
    for (const double number : numbers) EXPECT_TRUE(append_element(type, number, unaligned));
    return space.prepare(std::string_view(unaligned).substr(1));
  };
  return space.distance(prepare(a).data(), prepare(b).data());
}

TEST(VectorElements, RoundToTheNearestOrAreRefused) {
  const struct {
    ElementType type;
    double value;
    std::string_view bytes;
  } cases[] = {
      {kFloat32, 1, "\0\0\x80\x3f"sv},
      {kFloat32, 1e39, ""},
      {kFloat64, NAN, ""},
      {kFloat16, -2, "\0\xc0"sv},
      {kFloat16, 2049, "\0\x68"sv},
      {kFloat16, 2051, "\x02\x68"},
      {kFloat16, 65519, "\xff\x7b"},
      {kFloat16, 65520, ""},
      {kFloat16, 6e-8, "\x01\0"sv},
      {kBfloat16, 1.999, "\0\x40"sv},
      {kBfloat16, 1e300, ""},
      {kInt8, -128, "\x80"},
      {kInt8, 128, ""},
      {kUint8, 254.6, "\xff"},
      {kUint8, -1, ""},
  };
  for (const auto& [type, value, bytes] : cases) {
    std::string out;
    EXPECT_EQ(append_element(type, value, out), !bytes.empty()) << value;
    EXPECT_EQ(out, bytes) << value;
  }
}

TEST(VectorElements, EveryFiniteHalfSurvivesWidening) {
  for (const auto& [type, not_finite] : {std::pair{kFloat16, 2048}, {kBfloat16, 256}}) {
    int refused = 0;
    for (int bits = 0; bits < 65536; ++bits) {
      const std::string bytes{static_cast<char>(bits), static_cast<char>(bits >> 8)};
      std::string out;
      if (check_vector({.type = type, .dimensions = 1}, bytes)) {
        ASSERT_TRUE(append_element(type, element_at(type, bytes, 0), out) && out == bytes) << bits;
      } else {
        ++refused;
      }
    }
    EXPECT_EQ(refused, not_finite);
  }
}

TEST(VectorElements, ErrorsNameTheFault) {
  EXPECT_EQ(check_vector({.dimensions = 2}, "abc").error().text,
            "vector blob size (3) does not match index's expected size (8).");
  EXPECT_EQ(check_vector({.dimensions = 2}, "aaaa\0\0\x80\xff"sv).error().text,
            "vector element 1 is not a finite number.");
  EXPECT_FALSE(check_vector({.type = kFloat64, .dimensions = 1}, "aaaaaa\xf8\x7f"));
}

void expect_plain_sums(ElementType type, size_t dimensions) {
  Rng rng(dimensions);
  const double least = type == kUint8 ? 1 : -50;
  std::vector<double> a, b;
  double aa = 0, ab = 0, bb = 0;
  for (size_t i = 0; i < dimensions; ++i) {
    a.push_back(least + static_cast<double>(rng.below(150)));
    b.push_back(least + static_cast<double>(rng.below(150)));
    aa += a[i] * a[i];
    ab += a[i] * b[i];
    bb += b[i] * b[i];
  }
  EXPECT_EQ(distance_between(type, Metric::kL2, a, b), aa - 2 * ab + bb);
  EXPECT_EQ(distance_between(type, Metric::kInnerProduct, a, b), 1 - ab);
  EXPECT_NEAR(distance_between(type, Metric::kCosine, a, b), 1 - ab / std::sqrt(aa * bb),
              type == kFloat64 ? 1e-14 : 1e-6);
}

TEST(VectorDistances, EqualPlainSums) {
  for (const int64_t target : hwy::SupportedAndGeneratedTargets()) {
    hwy::SetSupportedTargetsForTest(target);
    for (const ElementType type : {kFloat32, kFloat64, kFloat16, kBfloat16, kInt8, kUint8}) {
      for (const size_t dimensions : {1, 15, 16, 17, 64, 211}) expect_plain_sums(type, dimensions);
    }
  }
  hwy::SetSupportedTargetsForTest(0);
}

TEST(VectorDistances, AreNeverNan) {
  EXPECT_EQ(distance_between(kFloat32, Metric::kCosine, {0, 0}, {1, 2}), 1);
  EXPECT_EQ(distance_between(kFloat64, Metric::kCosine, {1e308, 0}, {-1e-320, 0}), 2);
  EXPECT_EQ(distance_between(kFloat32, Metric::kL2, {3e38}, {-3e38}), HUGE_VAL);
  EXPECT_TRUE(std::isinf(distance_between(kFloat32, Metric::kInnerProduct, {3e38, 3e38}, {3e38, -3e38})));
}

}  // namespace guccho::search::vectors_elements_test
