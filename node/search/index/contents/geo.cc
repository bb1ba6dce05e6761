// Computes on the sphere that GEODIST uses.
#include "node/search/index/contents/geo.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <numbers>

#include "node/base/real.h"

namespace guccho::search::indexing {
namespace {

constexpr double kEarthRadiusMetres = 6372797.560856;
constexpr double kRadiansPerDegree = std::numbers::pi / 180;
constexpr double kMostLatitude = 85.05112878;  // as in GEOADD
constexpr int64_t kGridSize = int64_t{1} << 32;
constexpr int64_t kMostCellsPerSide = 4;

constexpr std::array<uint64_t, 6> kSpreadMasks = {0x5555555555555555, 0x3333333333333333, 0x0f0f0f0f0f0f0f0f,
                                                  0x00ff00ff00ff00ff, 0x0000ffff0000ffff, 0x00000000ffffffff};

// Moves bit i of the lower half to bit 2i.
uint64_t spread_bits(uint64_t bits) {
  bits &= kSpreadMasks.back();
  for (size_t i = 5; i-- > 0;) bits = (bits | bits << (1U << i)) & kSpreadMasks[i];
  return bits;
}

uint64_t even_bits(uint64_t bits) {
  bits &= kSpreadMasks.front();
  for (size_t i = 0; i < 5; ++i) bits = (bits | bits >> (1U << i)) & kSpreadMasks[i + 1];
  return bits;
}

// Columns outside the grid wrap around the earth.
Code interleave(int64_t column, int64_t row) {
  return spread_bits(column) << 1 | spread_bits(row);
}

int64_t grid_line(double degrees) {
  return std::llround((degrees + 180) / 360 * kGridSize);
}
double degrees_at(uint64_t line) {
  return static_cast<double>(line) / kGridSize * 360 - 180;
}

void skip_spaces(std::string_view& text) {
  while (text.starts_with(' ')) text.remove_prefix(1);
}

std::optional<double> take_degrees(std::string_view& text, double most) {
  skip_spaces(text);
  if (text.starts_with('+')) text.remove_prefix(1);
  const std::string_view digits = text.substr(0, text.find_first_of(", "));
  text.remove_prefix(digits.size());
  skip_spaces(text);
  const std::optional<double> degrees = parse_real(digits);
  return degrees && std::abs(*degrees) <= most ? degrees : std::nullopt;
}

// How far east and west a circle reaches. All values are in degrees.
double longitude_reach(double latitude, double radius) {
  if (std::abs(latitude) + radius >= 90) return 180;
  const double sine = std::sin(radius * kRadiansPerDegree) / std::cos(latitude * kRadiansPerDegree);
  return std::asin(std::min(sine, 1.0)) / kRadiansPerDegree;
}

}  // namespace

std::optional<Point> parse_point(std::string_view text) {
  const auto longitude = take_degrees(text, 180);
  if (text.starts_with(',')) text.remove_prefix(1);
  const auto latitude = take_degrees(text, kMostLatitude);
  if (!longitude || !latitude || !text.empty()) return std::nullopt;
  return Point{*longitude, *latitude};
}

Code code_of_point(Point point) {
  return interleave(grid_line(point.longitude), grid_line(point.latitude));
}

Point point_of_code(Code code) {
  return {degrees_at(even_bits(code >> 1)), degrees_at(even_bits(code))};
}

double metres_between(Point a, Point b) {
  const double north = std::sin((a.latitude - b.latitude) * kRadiansPerDegree / 2);
  const double east = std::sin((a.longitude - b.longitude) * kRadiansPerDegree / 2);
  const double narrowing = std::cos(a.latitude * kRadiansPerDegree) * std::cos(b.latitude * kRadiansPerDegree);
  return 2 * kEarthRadiusMetres * std::asin(std::sqrt(std::min(1.0, north * north + narrowing * east * east)));
}

std::vector<CodeRange> cover_circle(Point centre, double metres) {
  const double radius = metres / kEarthRadiusMetres / kRadiansPerDegree;
  if (radius >= 90) return {{0, UINT64_MAX}};
  const double reach = longitude_reach(centre.latitude, radius);
  const int64_t west = grid_line(centre.longitude - reach) - 1;
  const int64_t east = grid_line(centre.longitude + reach) + 1;
  const int64_t south = grid_line(centre.latitude - radius) - 1;
  const int64_t north = grid_line(centre.latitude + radius) + 1;

  // In degrees, a circle is at least as wide as it is high.
  int shift = 0;
  while ((east >> shift) - (west >> shift) >= kMostCellsPerSide) ++shift;

  std::vector<CodeRange> cells;
  for (int64_t column = west >> shift; column <= east >> shift; ++column) {
    for (int64_t row = south >> shift; row <= north >> shift; ++row) {
      const Code first = interleave(column << shift, row << shift);
      cells.push_back({first, first | ((Code{1} << (2 * shift)) - 1)});
    }
  }
  return cells;
}

}  // namespace guccho::search::indexing
