// Parses the query language.
#pragma once

#include <map>

#include "node/search/query/query.h"

namespace guccho::search {

inline constexpr size_t kMostQueryBytes = 1 << 20;  // with each use of a parameter
inline constexpr size_t kMostQueryDepth = 128;      // brackets, field names, - and ~
inline constexpr size_t kMostQueryTerms = 16'384;   // words, tags and field names
inline constexpr size_t kMostDistanceNames = 32;
inline constexpr size_t kMostNeighbours = INT32_MAX;  // the k of KNN

// The names have no dollar sign.
using QueryParameters = std::map<std::string_view, std::string_view>;

struct ParserOptions {
  int dialect = 2;
  QueryParameters parameters;
  FieldMask fields = FieldMask().set();  // INFIELDS
  bool keep_stop_words = false;
};

// Fills `root`, `knn` and `distance_names`.
Result<Query> parse_query(const Definition& definition, std::string_view text, const ParserOptions& options = {});

}  // namespace guccho::search
