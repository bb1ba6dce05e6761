// The pipeline of an aggregation, with its names resolved to columns.
//
// A transform works on one row at a time. A table needs all its rows before it gives any, and then gives them in the
// order of their ranks. A stage is a list of transforms and the table behind them. Each collector runs the first stage
// over its own documents. The merger combines those tables, and runs the other stages.
#pragma once

#include <variant>

#include "node/search/aggregate/expression.h"
#include "node/search/aggregate/reducer.h"

namespace guccho::search::aggregate {

// Fills one column of a document's row.
struct Load {
  enum class Source : uint8_t {
    kKey,
    kScore,
    kDistance,
    kIndexedNumber,  // falls back to the key
    kIndexedText,    // falls back to the key
    kFirstMatch,
    kAllMatches,
    kWhole,   // a list of names and values in turn
    kFusion,  // FT.HYBRID fills it in at the merge
  };
  Source source = Source::kKey;
  std::string identifier;
  size_t place = 0;  // in Definition::fields or Query::distance_names
  Column column = 0;
  bool is_operand = false;  // false: only the reply needs it
};

struct Transform {
  Expression expression;
  std::optional<Column> target;  // nullopt: FILTER
};

// SORTBY and LIMIT.
struct Sorting {
  std::vector<SortKey> keys;
  size_t offset = 0;
  size_t count = SIZE_MAX;
};

// A group's row starts with its keys, followed by the results of its reducers.
struct Grouping {
  std::vector<Column> keys;
  std::vector<Reducer> reducers;
};

struct Stage {
  size_t width = 0;  // the columns of the rows that enter the table
  std::vector<Transform> transforms;
  std::variant<Sorting, Grouping> table;
};

struct Property {
  std::string name;
  Column column = 0;
  Column shown = 0;  // In dialect 3, the reply shows all matches of a JSON path, while steps use the first.
};

struct Plan {
  std::vector<Load> loads;
  std::vector<Stage> stages;  // at least one
  std::vector<Transform> final_transforms;
  size_t final_width = 0;

  std::vector<Property> properties;  // of the reply
  std::optional<Column> whole;       // LOAD *
  // The reply's total counts the rows that enter the table of this stage, or else the rows of the result.
  std::optional<size_t> counted_stage;
};

// Returns false if a filter drops the row.
Result<bool> run_transforms(std::span<const Transform> transforms, Row& row, Work& work);

}  // namespace guccho::search::aggregate
