// The texts of the errors are those of Redis.
#include "node/types/series/commands/arguments.h"

#include <charconv>

#include "node/commands/numbers.h"
#include "node/commands/text.h"

namespace guccho::series {
namespace {

using commands::equals_ignore_case;

std::unexpected<Error> refuse(std::string_view why) {
  return fail("ERR TSDB: " + std::string(why));
}

std::optional<int64_t> integer_at(Args words, size_t index) {
  return index < words.size() ? commands::parse_integer(words[index]) : std::nullopt;
}

bool is_json_number(std::string_view text) {
  const auto skip = [&text](char one, char other) {
    const bool is_there = text.starts_with(one) || text.starts_with(other);
    text.remove_prefix(is_there ? 1 : 0);
    return is_there;
  };
  const auto skip_digits = [&text] {
    const size_t size = text.size();
    while (!text.empty() && text.front() >= '0' && text.front() <= '9') text.remove_prefix(1);
    return text.size() != size;
  };
  skip('-', '-');
  if (!skip('0', '0') && !skip_digits()) return false;
  if (skip('.', '.') && !skip_digits()) return false;
  if (!skip('e', 'E')) return text.empty();
  skip('+', '-');
  return skip_digits() && text.empty();
}

// ---- the head ----

Status parse_storage(Args options, Settings& settings) {
  if (const Args words = find_keyword(options, "retention"); !words.empty()) {
    const std::optional<int64_t> retention = integer_at(words, 1);
    if (!retention) return refuse("Couldn't parse RETENTION");
    if (*retention < 0) return fail("TSDB: Couldn't parse RETENTION");
    settings.retention = *retention;
  }
  if (const Args words = find_keyword(options, "chunk_size"); !words.empty()) {
    const std::optional<int64_t> size = integer_at(words, 1);
    if (!size) return refuse("Couldn't parse CHUNK_SIZE");
    if (*size < kLeastChunkSize || *size > kMostChunkSize || *size % 8 != 0)
      return refuse("CHUNK_SIZE value must be a multiple of 8 in the range [48 .. 1048576]");
    settings.chunk_size = static_cast<uint32_t>(*size);
  }
  if (const Args words = find_keyword(options, "encoding"); !words.empty()) {
    const std::string_view name = words.size() > 1 ? words[1] : "";
    settings.is_compressed = equals_ignore_case("compressed", name);
    if (!settings.is_compressed && !equals_ignore_case("uncompressed", name))
      return refuse("unknown ENCODING parameter");
  } else if (!find_keyword(options, "uncompressed").empty()) {
    settings.is_compressed = false;
  }
  return {};
}

Status parse_duplicates(Args options, Settings& settings) {
  if (const Args words = find_keyword(options, "duplicate_policy"); !words.empty()) {
    const Result<DuplicatePolicy> policy = parse_duplicate_policy(words);
    if (!policy) return std::unexpected(policy.error());
    settings.policy = *policy;
  }
  if (const Args words = find_keyword(options, "ignore"); !words.empty()) {
    const std::optional<int64_t> time = integer_at(words, 1);
    const std::optional<double> difference = words.size() > 2 ? commands::parse_double(words[2]) : std::nullopt;
    if (!time || !difference) return refuse("Couldn't parse IGNORE");
    if (*time < 0 || *difference < 0) return refuse("IGNORE arguments cannot be negative");
    settings.ignored_time = *time;
    settings.ignored_difference = *difference;
  }
  return {};
}

Status parse_labels(Args words, std::vector<Label>& labels) {
  constexpr size_t kMostLabels = 4096;
  if (words.size() / 2 > kMostLabels) return refuse("a series can have at most 4096 labels");
  labels.clear();
  for (; words.size() >= 2; words = words.subspan(2)) {
    if (words[0].empty() || words[1].empty() || words[1].find_first_of("(),") != std::string_view::npos)
      return refuse("Couldn't parse LABELS");
    labels.push_back({std::string(words[0]), std::string(words[1])});
  }
  return {};
}

// ---- range queries ----

Status parse_count(Args options, RangeQuery& query) {
  Args words = find_keyword(options, "count");
  // That is also the name of an aggregation.
  if (!words.empty() && find_keyword(options, "aggregation").size() == words.size() + 1)
    words = find_keyword(words.subspan(1), "count");
  if (words.empty()) return {};
  if (words.size() == 1) return refuse("COUNT argument is missing");
  const std::optional<int64_t> count = integer_at(words, 1);
  if (!count) return refuse("Couldn't parse COUNT");
  if (*count < 1) return refuse("Invalid COUNT value");
  query.most_rows = static_cast<uint64_t>(*count);
  return {};
}

bool is_either(std::string_view text, std::string_view sign, std::string_view word) {
  return text == sign || equals_ignore_case(word, text);
}

// `words` begin with AGGREGATION.
Status parse_buckets(Args options, Args words, RangeQuery& query) {
  if (Status parsed = parse_aggregation(words, query); !parsed) return parsed;
  if (const Args empty = find_keyword(options, "empty"); !empty.empty()) {
    if (empty.size() + 3 != words.size() && empty.size() + 5 != words.size())
      return refuse("EMPTY flag should be the 3rd or 5th flag after AGGREGATION flag");
    query.shows_empty = true;
  }
  const Args stamp = find_keyword(options, "buckettimestamp");
  if (stamp.empty()) return {};
  if (stamp.size() + 3 != words.size() && stamp.size() + 4 != words.size())
    return refuse("BUCKETTIMESTAMP flag should be the 3rd or 4th flag after AGGREGATION flag");
  const std::string_view place = stamp.size() > 1 ? stamp[1] : "";
  if (is_either(place, "+", "end") || equals_ignore_case("high", place)) {
    query.label_offset = query.grid.duration;
  } else if (is_either(place, "~", "mid")) {
    query.label_offset = query.grid.duration / 2;
  } else if (!is_either(place, "-", "start") && !equals_ignore_case("low", place)) {
    return refuse("unknown BUCKETTIMESTAMP parameter");
  }
  return {};
}

Status parse_alignment(Args words, RangeQuery& query) {
  const Args align = find_keyword(words.subspan(2), "align");
  if (align.empty()) return {};
  if (query.aggregations.empty()) return refuse("ALIGN parameter can only be used with AGGREGATION");
  const std::string_view text = align.size() > 1 ? align[1] : "";
  if (is_either(text, "-", "start")) {
    if (words[0] == "-") return refuse("start alignment can only be used with explicit start timestamp");
    query.grid.alignment = query.from;
  } else if (is_either(text, "+", "end")) {
    if (words[1] == "+") return refuse("end alignment can only be used with explicit end timestamp");
    query.grid.alignment = query.to;
  } else {
    query.grid.alignment = integer_at(align, 1).value_or(-1);
    if (query.grid.alignment < 0) return refuse("unknown ALIGN parameter");
  }
  return {};
}

Status parse_sample_filter(Args options, SampleFilter& filter) {
  if (const Args words = find_keyword(options, "filter_by_value"); !words.empty()) {
    if (words.size() < 3) return refuse("FILTER_BY_VALUE one or more arguments are missing");
    const std::optional<double> least = commands::parse_double(words[1]);
    const std::optional<double> most = commands::parse_double(words[2]);
    if (!least || !most) return refuse(least ? "Couldn't parse MAX" : "Couldn't parse MIN");
    filter.values.emplace(*least, *most);
  }
  if (const Args words = find_keyword(options, "filter_by_ts"); !words.empty()) {
    for (size_t i = 1; integer_at(words, i).value_or(-1) >= 0; ++i) filter.times.push_back(*integer_at(words, i));
    if (filter.times.empty()) return refuse("FILTER_BY_TS one or more arguments are missing");
    std::ranges::sort(filter.times);
  }
  return {};
}

}  // namespace

Args find_keyword(Args words, std::string_view keyword) {
  return {std::ranges::find_if(words, [keyword](std::string_view word) { return equals_ignore_case(keyword, word); }),
          words.end()};
}

std::unexpected<Error> wrong_arity(std::string_view command) {
  std::string name(command);
  std::ranges::transform(name, name.begin(), commands::to_lower);
  return fail("ERR wrong number of arguments for '" + name + "' command");
}

Result<Time> parse_sample_time(std::string_view text, UnixMillis now) {
  if (text == "*") return now.time_since_epoch().count();
  const std::optional<int64_t> time = commands::parse_integer(text);
  if (!time) return refuse("invalid timestamp");
  if (*time < 0) return refuse("invalid timestamp, must be a nonnegative integer");
  return *time;
}

Result<double> parse_sample_value(std::string_view text) {
  double value = 0;
  if (is_json_number(text) && std::from_chars(text.begin(), text.end(), value).ec == std::errc()) return value;
  if (equals_ignore_case("nan", text) || equals_ignore_case("-nan", text)) return kNan;
  return refuse("invalid value");
}

Result<std::pair<Time, Time>> parse_interval(std::string_view from, std::string_view to) {
  const Time first = from == "-" ? 0 : commands::parse_integer(from).value_or(-1);
  const Time last = to == "+" ? kLatestTime : commands::parse_integer(to).value_or(-1);
  if (first < 0 || last < 0) return refuse(first < 0 ? "wrong fromTimestamp" : "wrong toTimestamp");
  return std::pair(first, last);
}

Result<DuplicatePolicy> parse_duplicate_policy(Args words) {
  if (words.size() < 2) return refuse("Couldn't parse DUPLICATE_POLICY");
  for (size_t i = 1; i < kDuplicatePolicyNames.size(); ++i) {
    if (equals_ignore_case(kDuplicatePolicyNames[i], words[1])) return static_cast<DuplicatePolicy>(i);
  }
  return refuse("Unknown DUPLICATE_POLICY");
}

Status parse_aggregation(Args words, RangeQuery& query) {
  const std::optional<int64_t> duration = integer_at(words, 2);
  if (!duration) return refuse("Couldn't parse AGGREGATION");
  for (size_t at = 0; at <= words[1].size();) {
    const std::string_view name = words[1].substr(at, words[1].find(',', at) - at);
    const std::optional<Aggregation> kind = find_aggregation(name);
    if (!kind) return refuse(name.empty() ? "Empty aggregation type in list" : "Unknown aggregation type");
    if (query.aggregations.size() == kMostAggregations) return refuse("Too many aggregation types");
    query.aggregations.push_back(*kind);
    at += name.size() + 1;
  }
  if (*duration <= 0) return refuse("bucketDuration must be greater than zero");
  query.grid.duration = *duration;
  return {};
}

Settings default_settings(const config::Config& config) {
  return {.retention = config.ts_retention_policy.count(),
          .ignored_time = config.ts_ignore_max_time_diff.count(),
          .ignored_difference = config.ts_ignore_max_val_diff,
          .chunk_size = config.ts_chunk_size_bytes,
          .is_compressed = config.ts_encoding == 0,
          .policy = static_cast<DuplicatePolicy>(config.ts_duplicate_policy + 1)};
}

Status parse_head(Args options, Head& head) {
  Status parsed = parse_storage(options, head.settings);
  if (parsed) parsed = parse_duplicates(options, head.settings);
  const Args labels = find_keyword(options, "labels");
  return parsed && !labels.empty() ? parse_labels(labels.subspan(1), head.labels) : parsed;
}

Result<RangeQuery> parse_range_query(Args words, bool is_reverse) {
  const Result<std::pair<Time, Time>> interval = parse_interval(words[0], words[1]);
  if (!interval) return std::unexpected(interval.error());
  const Args options = words.subspan(2);
  RangeQuery query;
  std::tie(query.from, query.to) = *interval;
  query.is_reverse = is_reverse;
  query.wants_latest = !find_keyword(options, "latest").empty();
  Status parsed = parse_count(options, query);
  if (const Args buckets = find_keyword(options, "aggregation"); parsed && !buckets.empty())
    parsed = parse_buckets(options, buckets, query);
  if (parsed) parsed = parse_alignment(words, query);
  if (parsed) parsed = parse_sample_filter(options, query.filter);
  if (!parsed) return std::unexpected(parsed.error());
  return query;
}

}  // namespace guccho::series
