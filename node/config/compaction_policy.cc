// Reads the directives of time series that have a form of their own.
#include "node/config/compaction_policy.h"

#include <fmt/core.h>

#include <ranges>

#include "node/base/real.h"
#include "node/config/fields.h"

namespace guccho::config {
namespace {

std::optional<Millis> parse_time_with_unit(std::string_view text) {
  constexpr std::string_view kUnits = "msMhd";
  constexpr std::array<int64_t, 5> kMillis = {1, 1000, 60'000, 3'600'000, 86'400'000};
  if (text == "0") return Millis(0);
  const size_t unit = text.empty() ? std::string_view::npos : kUnits.find(text.back());
  if (unit == std::string_view::npos) return std::nullopt;
  const int64_t count = parse_integer(text.substr(0, text.size() - 1)).value_or(-1);
  if (count < 0 || count > INT64_MAX / kMillis[unit]) return std::nullopt;
  return Millis(count * kMillis[unit]);
}

std::optional<Compaction> parse_compaction(std::string_view text) {
  std::vector<std::string_view> parts;
  for (const auto part : text | std::views::split(':')) parts.emplace_back(part);
  if (parts.size() == 3) parts.emplace_back("0");
  if (parts.size() != 4) return std::nullopt;
  const std::optional<Aggregation> aggregation = find_aggregation(parts[0]);
  const std::optional<Millis> bucket = parse_time_with_unit(parts[1]);
  const std::optional<Millis> retention = parse_time_with_unit(parts[2]);
  const std::optional<Millis> alignment = parse_time_with_unit(parts[3]);
  if (!aggregation || !bucket || *bucket == Millis(0) || !retention || !alignment) return std::nullopt;
  return Compaction{*aggregation, *bucket, *retention, *alignment};
}

}  // namespace

std::optional<std::vector<Compaction>> parse_compaction_policy(std::string_view text) {
  std::vector<Compaction> policy;
  for (const auto part : text | std::views::split(';')) {
    if (part.empty()) continue;
    const std::optional<Compaction> compaction = parse_compaction(std::string_view(part));
    if (!compaction) return std::nullopt;
    policy.push_back(*compaction);
  }
  return policy;
}

Status fields::read_compaction_policy(const Directive&, Arguments args, Config& c) {
  if (!parse_compaction_policy(args[0])) return fail("Invalid compaction policy: " + args[0]);
  c.ts_compaction_policy = args[0];
  return {};
}

Status fields::read_series_chunk_size(const Directive& d, Arguments args, Config& c) {
  const int64_t size = parse_integer(args[0]).value_or(0);
  if (size < d.min || size > d.max || size % 8 != 0)
    return fail("TSDB: CHUNK_SIZE value must be a multiple of 8 in the range [48 .. 1048576]");
  c.ts_chunk_size_bytes = static_cast<uint32_t>(size);
  return {};
}

Status fields::read_ignored_difference(const Directive&, Arguments args, Config& c) {
  const double difference = parse_real(args[0]).value_or(-1);
  if (difference < 0) return fail("argument must be a number that is not negative");
  c.ts_ignore_max_val_diff = difference;
  return {};
}

// Redis prints six decimals. A rewritten file must not lose further ones.
std::string fields::print_ignored_difference(const Directive&, const Config& c) {
  const std::string text = fmt::format("{:f}", c.ts_ignore_max_val_diff);
  return parse_real(text) == c.ts_ignore_max_val_diff ? text : fmt::format("{}", c.ts_ignore_max_val_diff);
}

}  // namespace guccho::config
