// Printing and reading of doubles, independent of the locale.
#include "node/base/real.h"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <cstdint>

#include "node/base/decimal.h"

namespace guccho {

namespace {

bool prints_as_integer(double value) {
  constexpr double kTwoTo62 = 4611686018427387904.0;
  return std::fabs(value) <= kTwoTo62 && value == static_cast<double>(static_cast<int64_t>(value));
}

// Redis writes up to seven zeros behind the digits, and up to six places behind the point. It writes more places
// for numbers from 0.001 to 9999. All others get an exponent.
std::string_view print_shortest(double value, RealText& scratch) {
  char* const begin = scratch.data();
  char* end = std::to_chars(begin, scratch.end(), value, std::chars_format::scientific).ptr;
  char* const e = end - (end[-4] == 'e' ? 4 : 5);
  int exponent = 0;
  std::from_chars(e + (e[1] == '+' ? 2 : 1), end, exponent);
  char* const first = begin + (value < 0 ? 1 : 0);
  const auto digits = std::max(static_cast<int>(e - first) - 1, 1);
  const int zeros = exponent + 1 - digits;
  if (zeros >= 0 && zeros <= 7) return {begin, std::fill_n(std::remove(begin, e, '.'), zeros, '0')};
  if (zeros < 0 && (zeros >= -6 || std::abs(exponent) <= 3)) {
    if (exponent < 0) return {begin, std::to_chars(begin, scratch.end(), value, std::chars_format::fixed).ptr};
    *std::copy(first + 2, first + 2 + exponent, first + 1) = '.';
    return {begin, e};
  }
  return {begin, std::to_chars(e + 2, scratch.end(), std::abs(exponent)).ptr};
}

}  // namespace

std::string_view print_real(double value, RealText& scratch) {
  if (std::isnan(value)) return "nan";
  if (std::isinf(value)) return value > 0 ? "inf" : "-inf";
  if (value == 0) return std::signbit(value) ? "-0" : "0";
  if (!prints_as_integer(value)) return print_shortest(value, scratch);
  return {scratch.data(), write_decimal(scratch.data(), static_cast<int64_t>(value))};
}

std::string_view print_stored_real(double value, RealText& scratch) {
  if (value == 0) return "0";
  if (!std::isfinite(value) || prints_as_integer(value)) return print_real(value, scratch);
  return {scratch.data(), std::to_chars(scratch.data(), scratch.end(), value, std::chars_format::general, 17).ptr};
}

std::optional<double> parse_real(std::string_view text) {
  double value = 0;
  const char* const end = text.data() + text.size();
  const auto [stop, error] = std::from_chars(text.data(), end, value);
  if (error != std::errc() || stop != end || std::isnan(value)) return std::nullopt;
  return value;
}

}  // namespace guccho
