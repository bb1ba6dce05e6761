// The mathematical and geographic functions of expressions. An invalid operand gives NaN.
#include <cmath>

#include "node/search/aggregate/functions.h"
#include "node/search/index/contents/geo.h"

namespace guccho::search::aggregate {
namespace {

Result<Value> map_number(Operands operands, double (*function)(double)) {
  return Value(function(operands[0].to_number().value_or(NAN)));
}

// A point is one text with both coordinates, or a longitude and a latitude.
std::optional<indexing::Point> take_point(Operands& rest) {
  if (rest.empty()) return std::nullopt;
  if (const std::optional<indexing::Point> point = indexing::parse_point(rest[0].text())) {
    rest = rest.subspan(1);
    return point;
  }
  if (rest.size() < 2) return std::nullopt;
  const indexing::Point point{rest[0].to_number().value_or(NAN), rest[1].to_number().value_or(NAN)};
  rest = rest.subspan(2);
  return std::abs(point.longitude) <= 180 && std::abs(point.latitude) <= 90 ? std::optional(point) : std::nullopt;
}

// In metres, rounded to centimetres.
Result<Value> distance_on_earth(Operands operands) {
  const std::optional<indexing::Point> from = take_point(operands);
  const std::optional<indexing::Point> to = take_point(operands);
  if (!from || !to || !operands.empty()) return Value(NAN);
  return Value(std::round(indexing::metres_between(*from, *to) * 100) / 100);
}

constexpr Function kNumberFunctions[] = {
    {"abs", 1, 1, [](Operands in) { return map_number(in, std::fabs); }},
    {"ceil", 1, 1, [](Operands in) { return map_number(in, std::ceil); }},
    {"floor", 1, 1, [](Operands in) { return map_number(in, std::floor); }},
    {"exp", 1, 1, [](Operands in) { return map_number(in, std::exp); }},
    {"log", 1, 1, [](Operands in) { return map_number(in, std::log); }},
    {"log2", 1, 1, [](Operands in) { return map_number(in, std::log2); }},
    {"sqrt", 1, 1, [](Operands in) { return map_number(in, std::sqrt); }},
    {"to_number", 1, 1, unary_plus},
    {"geodistance", 2, 4, distance_on_earth},
};

}  // namespace

std::span<const Function> number_functions() {
  return kNumberFunctions;
}

}  // namespace guccho::search::aggregate
