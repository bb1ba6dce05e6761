// The options precede FILTER, and GROUPBY follows its expressions.
#include "node/types/series/commands/many_query.h"

#include "node/commands/text.h"

namespace guccho::series {
namespace {

// Returns the words before `rest`, which is their end.
Args words_before(Args words, Args rest) {
  return words.first(words.size() - rest.size());
}

Status parse_shown_labels(Args options, ManyQuery& query) {
  query.shows_all_labels = !find_keyword(options, "withlabels").empty();
  Args names = find_keyword(options, "selected_labels");
  if (names.empty()) return {};
  if (query.shows_all_labels) return fail("ERR TSDB: cannot accept WITHLABELS and SELECT_LABELS together");
  names = names.subspan(1);
  for (const std::string_view keyword : {"aggregation", "align", "count", "filter_by_ts", "filter_by_value", "latest"})
    names = words_before(names, find_keyword(names, keyword));
  if (names.empty()) return fail("ERR TSDB: SELECT_LABELS should have at least 1 parameter");
  query.selected_labels = names;
  return {};
}

Result<ManyQuery> parse_selection(Args options, Args expressions) {
  if (expressions.empty()) return fail("ERR TSDB: missing labels for filter argument");
  Result<Selector> selector = Selector::parse(expressions);
  if (!selector) return std::unexpected(selector.error());
  ManyQuery query;
  query.selector = std::move(*selector);
  if (const Status parsed = parse_shown_labels(options, query); !parsed) return std::unexpected(parsed.error());
  return query;
}

Result<Grouping> parse_grouping(std::string_view command, Args words, const RangeQuery& range) {
  if (words.size() != 4 || !commands::equals_ignore_case("reduce", words[2])) return wrong_arity(command);
  const std::optional<Aggregation> reducer = find_aggregation(words[3]);
  if (!reducer || reducer == Aggregation::kFirst || reducer == Aggregation::kLast || reducer == Aggregation::kTwa)
    return fail("ERR TSDB: Invalid reducer type");
  if (range.aggregations.size() > 1)
    return fail("ERR TSDB: GROUPBY is not allowed when multiple aggregators are specified");
  return Grouping{words[1], *reducer};
}

}  // namespace

Result<ManyQuery> parse_mget(Args args) {
  const Args filter = find_keyword(args.subspan(1), "filter");
  if (filter.empty()) return wrong_arity(args[0]);
  const Args options = words_before(args.subspan(1), filter);
  Result<ManyQuery> query = parse_selection(options, filter.subspan(1));
  if (query) query->range.wants_latest = !find_keyword(options, "latest").empty();
  return query;
}

Result<ManyQuery> parse_mrange(Args args) {
  const Args filter = find_keyword(args.subspan(3), "filter");
  const Args grouping = find_keyword(args.subspan(3), "groupby");
  const Args options = words_before(args.subspan(3), filter);
  if (filter.empty()) return fail("ERR TSDB: missing FILTER argument");
  if (grouping.size() > filter.size()) return fail("ERR TSDB: GROUPBY should always come after filter");
  if (!find_keyword(options, "excludeempty").empty()) return fail("ERR TSDB: EXCLUDEEMPTY is not supported");
  Result<RangeQuery> range =
      parse_range_query(words_before(args.subspan(1), filter), commands::equals_ignore_case("ts.mrevrange", args[0]));
  if (!range) return std::unexpected(range.error());
  Result<ManyQuery> query = parse_selection(options, words_before(filter.subspan(1), grouping));
  if (!query) return query;
  query->range = std::move(*range);
  if (grouping.empty()) return query;
  const Result<Grouping> parsed = parse_grouping(args[0], grouping, query->range);
  if (!parsed) return std::unexpected(parsed.error());
  query->grouping = *parsed;
  return query;
}

}  // namespace guccho::series
