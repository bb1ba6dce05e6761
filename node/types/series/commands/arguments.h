// The arguments of the TS commands. Each error is a whole reply.
//
// As in Redis, a keyword counts wherever it first stands, even among labels, and unknown words are ignored.
#pragma once

#include "node/base/result.h"
#include "node/config/config.h"
#include "node/types/series/range.h"

namespace guccho::series {

using Args = std::span<const std::string_view>;

// Returns the words from the keyword on. Empty: there is no such keyword.
Args find_keyword(Args words, std::string_view keyword);
std::unexpected<Error> wrong_arity(std::string_view command);

// `*` is the node's time.
Result<Time> parse_sample_time(std::string_view text, UnixMillis now);
// A number as in JSON, or NaN.
Result<double> parse_sample_value(std::string_view text);
// `-` and `+` are the two ends of all time.
Result<std::pair<Time, Time>> parse_interval(std::string_view from, std::string_view to);
// `words` begin with the keyword.
Result<DuplicatePolicy> parse_duplicate_policy(Args words);
Status parse_aggregation(Args words, RangeQuery& query);

Settings default_settings(const config::Config& config);
// Changes only what the options name.
Status parse_head(Args options, Head& head);

// `words` begin with the two ends of the interval.
Result<RangeQuery> parse_range_query(Args words, bool is_reverse);

}  // namespace guccho::series
