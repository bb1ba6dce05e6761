// The ways to make one number of the samples in a bucket of a time series.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>
#include <string_view>
#include <utility>

namespace guccho {

// RDB stores these numbers.
enum class Aggregation : uint8_t {
  kMin = 1,
  kMax,
  kSum,
  kAvg,
  kCount,
  kFirst,
  kLast,
  kRange,
  kStdP,
  kStdS,
  kVarP,
  kVarS,
  kTwa,
  kCountNan,
  kCountAll,
};

inline constexpr std::array<std::string_view, 15> kAggregationNames = {
    "min",   "max",   "sum",   "avg",   "count", "first",    "last",    "range",
    "std.p", "std.s", "var.p", "var.s", "twa",   "countnan", "countall"};

constexpr std::string_view aggregation_name(Aggregation kind) {
  return kAggregationNames[std::to_underlying(kind) - 1U];
}

// The case of the letters does not matter.
constexpr std::optional<Aggregation> find_aggregation(std::string_view name) {
  const auto lower = [](char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c; };
  for (size_t i = 0; i < kAggregationNames.size(); ++i) {
    if (std::ranges::equal(name, kAggregationNames[i], {}, lower)) return static_cast<Aggregation>(i + 1);
  }
  return std::nullopt;
}

}  // namespace guccho
