// Reads the steps and the options of FT.AGGREGATE.
#include "node/search/aggregate/steps.h"

#include <fmt/core.h>

#include <algorithm>
#include <cmath>

#include "node/search/aggregate/limits.h"

namespace guccho::search::aggregate {
namespace {

constexpr std::string_view kRefusedOptions[] = {"WITHSCHEMA",   "WITHSCORES", "WITHSORTKEYS",
                                                "WITHPAYLOADS", "NOCONTENT",  "FORMAT"};
constexpr size_t kMostRowNumber = INT64_MAX;  // An offset and a count can be added without overflow.

std::optional<std::string_view> read_alias(ArgumentReader& args) {
  if (!args.consume("AS")) return std::nullopt;
  return args.name();
}

CursorOptions read_cursor_options(ArgumentReader& args) {
  CursorOptions cursor;
  while (true) {
    if (args.consume("COUNT")) {
      cursor.count = args.integer(1, UINT32_MAX);
    } else if (args.consume("MAXIDLE")) {
      // redis-py sends a fraction. As in Redis, the default is also the longest time.
      cursor.max_idle = std::min(CursorOptions().max_idle, Millis(std::llround(args.real(1, UINT32_MAX))));
    } else {
      return cursor;
    }
  }
}

void read_option(Statement& statement, ArgumentReader& args) {
  // A reply always has the exact count.
  if (args.consume("WITHCOUNT") || args.consume("WITHOUTCOUNT")) return;
  if (args.consume("ADDSCORES")) {
    statement.add_scores = true;
  } else if (args.consume("WITHCURSOR")) {
    statement.cursor = read_cursor_options(args);
  } else if (std::ranges::any_of(kRefusedOptions, [&](std::string_view option) { return args.consume(option); })) {
    args.reject_unsupported();
  } else if (!statement.options.read(args)) {
    args.reject_unknown();
  }
}

}  // namespace

std::optional<Step> read_step(ArgumentReader& args) {
  using enum Step::Kind;
  if (args.consume("LOAD")) {
    return args.consume("*") ? Step{.kind = kLoadAll} : Step{.kind = kLoad, .list = args.list(3 * kMostLoads)};
  }
  if (args.consume("APPLY")) return Step{.kind = kApply, .text = args.text(), .alias = read_alias(args)};
  if (args.consume("FILTER")) return Step{.kind = kFilter, .text = args.text()};
  if (args.consume("GROUPBY")) return Step{.kind = kGroupBy, .list = args.list(kMostGroupKeys)};
  if (args.consume("REDUCE")) {
    return Step{.kind = kReduce, .text = args.text(), .list = args.list(kMostLoads), .alias = read_alias(args)};
  }
  if (args.consume("SORTBY")) {
    const Args keys = args.list(2 * kMostSortKeys);
    return Step{.kind = kSortBy, .list = keys, .count = args.consume("MAX") ? args.count(kMostRowNumber) : 0};
  }
  if (args.consume("LIMIT")) {
    return Step{.kind = kLimit, .offset = args.count(kMostRowNumber), .count = args.count(kMostRowNumber)};
  }
  return std::nullopt;
}

Result<Statement> parse_statement(Args args, int default_dialect) {
  ArgumentReader reader(args);
  Statement statement{.query = reader.text(), .options = QueryOptions(default_dialect)};
  while (!reader.at_end()) {
    if (const std::optional<Step> step = read_step(reader)) {
      statement.steps.push_back(*step);
    } else {
      read_option(statement, reader);
    }
    if (statement.steps.size() > kMostSteps)
      return fail(fmt::format("The pipeline has more than {} steps", kMostSteps));
  }
  if (reader.failed()) return reader.failure();
  return statement;
}

}  // namespace guccho::search::aggregate
