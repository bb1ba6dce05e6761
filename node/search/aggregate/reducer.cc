// Parses the name and the arguments of a reducer.
#include "node/search/aggregate/reducer.h"

#include <fmt/core.h>

#include <algorithm>

#include "node/search/schema/arguments.h"
#include "node/search/text/fold.h"

namespace guccho::search::aggregate {
namespace {

struct ReducerType {
  std::string_view name;
  Reducer::Kind kind;
  AccumulatorPtr (*make_accumulator)(const Reducer&);
};

constexpr ReducerType kReducerTypes[] = {
    {"COUNT", Reducer::Kind::kCount, make_moments},
    {"SUM", Reducer::Kind::kSum, make_moments},
    {"AVG", Reducer::Kind::kAverage, make_moments},
    {"STDDEV", Reducer::Kind::kDeviation, make_moments},
    {"MIN", Reducer::Kind::kMin, make_extremum},
    {"MAX", Reducer::Kind::kMax, make_extremum},
    {"QUANTILE", Reducer::Kind::kQuantile, make_quantile},
    {"COUNT_DISTINCT", Reducer::Kind::kCountDistinct, make_selection},
    {"COUNT_DISTINCTISH", Reducer::Kind::kCountDistinct, make_selection},
    {"TOLIST", Reducer::Kind::kToList, make_selection},
    {"FIRST_VALUE", Reducer::Kind::kFirstValue, make_selection},
    {"RANDOM_SAMPLE", Reducer::Kind::kRandomSample, make_selection},
};

void read_reducer_options(Reducer& reducer, ArgumentReader& args, Scope& scope) {
  if (reducer.kind == Reducer::Kind::kQuantile) {
    reducer.quantile = args.real(0, 1);
    // The result is exact, which satisfies any resolution.
    if (!args.at_end()) args.integer(1, INT32_MAX);
  } else if (reducer.kind == Reducer::Kind::kRandomSample) {
    reducer.most_values = args.count(kMostSampleSize);
  } else if (reducer.kind == Reducer::Kind::kFirstValue) {
    reducer.most_values = 1;
    if (args.consume("BY")) reducer.by = read_sort_key(args, scope);
  }
}

}  // namespace

Result<Reducer> parse_reducer(std::string_view name, Args args, Scope& scope) {
  // The name comes first, so that the reader's errors mention it.
  std::vector<std::string_view> words{name};
  for (const std::string_view word : args) words.push_back(word);
  ArgumentReader reader(words);
  const auto* type = std::ranges::find_if(kReducerTypes, [&](const ReducerType& t) { return reader.consume(t.name); });
  if (type == std::end(kReducerTypes)) return fail("No such reducer `" + excerpt(name) + "`");

  Reducer reducer{.kind = type->kind, .make_accumulator = type->make_accumulator};
  if (reducer.kind != Reducer::Kind::kCount) reducer.column = read_property(reader, scope);
  read_reducer_options(reducer, reader, scope);
  if (!reader.at_end()) return fail(fmt::format("Unknown argument `{}` for {}", excerpt(reader.peek()), type->name));
  if (reader.failed()) return reader.failure();
  return reducer;
}

std::string generated_alias(std::string_view name, Args args) {
  std::string alias = "__generated_alias" + std::string(name);
  for (size_t i = 0; i < args.size(); ++i) alias.append(i == 0 ? "" : ",").append(without_at(args[i]));
  return fold_case(alias);
}

}  // namespace guccho::search::aggregate
