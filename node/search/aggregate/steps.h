// The arguments of FT.AGGREGATE, split into steps. Names are resolved later, since they depend on the query, and
// the query depends on options that may come last.
#pragma once

#include "node/search/request/query_options.h"
#include "node/search/request/request.h"

namespace guccho::search::aggregate {

struct Step {
  enum class Kind : uint8_t { kLoad, kLoadAll, kApply, kFilter, kGroupBy, kReduce, kSortBy, kLimit };
  Kind kind = Kind::kLoad;
  std::string_view text;  // an expression, or a reducer's name
  Args list;
  std::optional<std::string_view> alias;
  size_t offset = 0;
  size_t count = 0;  // of LIMIT, or of SORTBY's MAX
};

// It refers to the command's arguments.
struct Statement {
  std::string_view query;
  QueryOptions options;
  std::vector<Step> steps;
  bool add_scores = false;
  std::optional<CursorOptions> cursor;
};

// Returns nullopt if the next argument begins no step.
std::optional<Step> read_step(ArgumentReader& args);
Result<Statement> parse_statement(Args args, int default_dialect);

}  // namespace guccho::search::aggregate
