// A parsed JSONPath: RFC 9535, with the extensions of Redis that docs/json.md lists.
#pragma once

#include <cstdint>
#include <forward_list>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "node/base/result.h"

namespace guccho::json {

struct Expression;

struct Selector {
  enum class Type : uint8_t { kName, kIndex, kWildcard, kSlice, kFilter };

  Type type = Type::kWildcard;
  // A segment's first selector has these two.
  bool descends = false;
  uint32_t segment_size = 1;

  std::string_view name = {};
  std::optional<int64_t> start = {};  // also the index
  std::optional<int64_t> end = {};
  int64_t step = 1;
  const Expression* filter = nullptr;
};

// The selectors of all segments in a row.
using Query = std::span<const Selector>;

// Whether the query has at most one match in any document.
bool is_singular(Query query);

struct Expression {
  enum class Operator : uint8_t {
    // These give a value, or nothing. A query is also the test for a match.
    kLiteral,
    kQuery,
    kLength,
    kCount,
    kValue,
    // These give true or false.
    kOr,
    kAnd,
    kNot,
    kMatch,
    kSearch,
    kRegex,
    kEqual,
    kUnequal,
    kLess,
    kLessOrEqual,
    kGreater,
    kGreaterOrEqual,
    kIn,
    kNotIn,
    kSubsetOf,
    kAnyOf,
    kNoneOf,
    kHasSize,
    kIsEmpty,
  };

  Operator op = Operator::kLiteral;
  std::vector<Expression> operands = {};
  std::string literal = {};  // packed
  std::vector<Selector> query = {};
  bool starts_at_root = false;
};

// It refers to its text. Parsing into a used Path allocates only for filters and for names with escapes.
struct Path {
  // An error names its offset.
  Status parse(std::string_view path_text);

  std::string_view text;
  // A path without `$` stands for one value, and commands answer it without an array.
  bool is_legacy = false;
  std::vector<Selector> query;
  // The selectors point to these.
  std::forward_list<std::string> names;
  std::forward_list<Expression> filters;
};

}  // namespace guccho::json
