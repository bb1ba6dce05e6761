// Parses the conditions on NUMERIC and GEO fields.
#pragma once

#include "node/search/query/scanner.h"

namespace guccho::search {

// `bounds` are one number, or a minimum and a maximum. A leading "(" excludes a bound. An error is only the reason.
Result<Clause> numeric_clause(size_t field, Args bounds);
// `values` are a longitude, a latitude, a radius and a unit. An error is only the reason.
Result<Clause> geo_clause(size_t field, Args values);

// Reads what follows the opening bracket of `[(1 $max]` or `[13.4 52.5 5 km]`.
std::vector<std::string> read_range_values(QueryScanner& in);
// Reads `>= 5` or another comparison.
Clause read_comparison(QueryScanner& in, size_t field);

}  // namespace guccho::search
