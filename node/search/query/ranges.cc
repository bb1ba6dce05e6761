// Parses the conditions on NUMERIC and GEO fields.
#include "node/search/query/ranges.h"

#include <fmt/core.h>

#include <cmath>

#include "node/search/schema/arguments.h"

namespace guccho::search {
namespace {

constexpr size_t kMostRangeValues = 4;
constexpr std::pair<std::string_view, double> kMetresPerUnit[] = {
    {"m", 1}, {"km", 1000}, {"mi", 1609.34}, {"ft", 0.3048}};

// A sign may stand before a parameter, whose value may have one too.
std::string read_signed_value(QueryScanner& in) {
  const bool negated = in.consume("-");
  if (!negated) in.take("+");
  const std::string_view value = in.value();
  if (!negated) return std::string(value);
  const std::optional<double> number = to_real(value);
  return number ? real_text(-*number) : fmt::format("-{}", value);
}

double read_compared_number(QueryScanner& in) {
  const std::optional<double> number = to_real(read_signed_value(in));
  if (!number) in.reject_value("expected a number");
  return number.value_or(0);
}

}  // namespace

Result<Clause> numeric_clause(size_t field, Args bounds) {
  if (bounds.empty() || bounds.size() > 2) return fail("expected a minimum and a maximum");
  const bool min_exclusive = bounds.size() == 2 && bounds.front().starts_with('(');
  const bool max_exclusive = bounds.back().starts_with('(');
  const std::optional<double> min = to_real(bounds.front().substr(min_exclusive ? 1 : 0));
  const std::optional<double> max = to_real(bounds.back().substr(max_exclusive ? 1 : 0));
  if (!min) return fail("Bad lower range: " + excerpt(bounds.front()));
  if (!max) return fail("Bad upper range: " + excerpt(bounds.back()));
  return Clause{NumericRange{field, *min, *max, min_exclusive, max_exclusive}};
}

Result<Clause> geo_clause(size_t field, Args values) {
  const std::optional<double> longitude = to_real(values[0]);
  const std::optional<double> latitude = to_real(values[1]);
  const std::optional<double> radius = to_real(values[2]);
  if (!longitude || !latitude || std::abs(*longitude) > 180 || std::abs(*latitude) > 90)
    return fail("Invalid GeoFilter lat/lon");
  if (!radius || *radius <= 0) return fail("Invalid GeoFilter radius");
  for (const auto& [unit, metres] : kMetresPerUnit) {
    if (same_word(values[3], unit)) return Clause{GeoCircle{field, *longitude, *latitude, *radius * metres}};
  }
  return fail("Invalid GeoFilter unit");
}

std::vector<std::string> read_range_values(QueryScanner& in) {
  std::vector<std::string> values;
  while (values.size() < kMostRangeValues) {
    values.emplace_back(in.consume("(") ? "(" : "");
    values.back() += read_signed_value(in);
    if (in.consume("]")) return values;
    in.take(",");
  }
  in.reject_syntax();
  return values;
}

Clause read_comparison(QueryScanner& in, size_t field) {
  NumericRange range{field};
  if (in.consume(">")) {
    range.min_exclusive = !in.take("=");
    range.min = read_compared_number(in);
  } else if (in.take("<")) {
    range.max_exclusive = !in.take("=");
    range.max = read_compared_number(in);
  } else {
    const bool negated = in.take("!=");
    if (!negated) in.expect("==");
    range.min = range.max = read_compared_number(in);
    if (negated) return {Negation{{Clause{range}}}};
  }
  return {range};
}

}  // namespace guccho::search
