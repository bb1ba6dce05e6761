// Resolves the names in expressions and in the arguments of steps.
#pragma once

#include "node/search/aggregate/row.h"
#include "node/search/schema/arguments.h"

namespace guccho::search::aggregate {

class Scope {
 public:
  virtual ~Scope() = default;

  // Names come without their @ or $.
  virtual Result<Column> property(std::string_view name) = 0;
  virtual Result<std::string_view> parameter(std::string_view name) = 0;
};

struct SortKey {
  Column column = 0;
  bool descending = false;
};

inline std::string_view without_at(std::string_view name) {
  return name.substr(name.starts_with('@') ? 1 : 0);
}

inline Column read_property(ArgumentReader& args, Scope& scope) {
  const Result<Column> column = scope.property(without_at(args.name()));
  if (!column) args.reject(column.error().text);
  return column.value_or(0);
}

inline SortKey read_sort_key(ArgumentReader& args, Scope& scope) {
  const Column column = read_property(args, scope);
  return {.column = column, .descending = !args.consume("ASC") && args.consume("DESC")};
}

}  // namespace guccho::search::aggregate
