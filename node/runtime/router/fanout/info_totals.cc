// The table of the fields that are joined, and how.
#include "node/runtime/router/fanout/info_totals.h"

#include <fmt/core.h>

#include <algorithm>
#include <charconv>
#include <map>
#include <optional>
#include <ranges>

#include "node/commands/command.h"

namespace guccho::runtime {

namespace {

enum class Total : uint8_t {
  kSum,
  kSumOfPrimaries,  // replicas count the same events again
  kLargest,
  kSmallest,
  kWorst,  // any other word than "ok"
};

constexpr std::pair<std::string_view, Total> kTotals[] = {
    {"acl_access_denied_auth", Total::kSum},
    {"acl_access_denied_channel", Total::kSum},
    {"acl_access_denied_cmd", Total::kSum},
    {"acl_access_denied_key", Total::kSum},
    {"aof_last_bgrewrite_status", Total::kWorst},
    {"aof_last_write_status", Total::kWorst},
    {"aof_rewrite_in_progress", Total::kLargest},
    {"aof_rewrite_scheduled", Total::kLargest},
    {"blocked_clients", Total::kSum},
    {"client_output_buffer_limit_disconnections", Total::kSum},
    {"client_query_buffer_limit_disconnections", Total::kSum},
    {"evicted_clients", Total::kSum},
    {"evicted_keys", Total::kSumOfPrimaries},
    {"expired_fields", Total::kSumOfPrimaries},
    {"expired_keys", Total::kSumOfPrimaries},
    {"expired_subkeys", Total::kSumOfPrimaries},
    {"forwarded_blocked_clients", Total::kSum},
    {"instantaneous_ops_per_sec", Total::kSumOfPrimaries},
    {"keyspace_hits", Total::kSum},
    {"keyspace_misses", Total::kSum},
    {"lazyfree_pending_objects", Total::kSumOfPrimaries},
    {"rdb_bgsave_in_progress", Total::kLargest},
    {"rdb_changes_since_last_save", Total::kSumOfPrimaries},
    {"rdb_last_bgsave_status", Total::kWorst},
    {"rdb_last_save_time", Total::kSmallest},
    {"rejected_connections", Total::kSum},
    {"total_commands_processed", Total::kSumOfPrimaries},
};

constexpr std::string_view kCommandField = "cmdstat_";

struct InfoLine {
  std::string_view name;  // the whole line if it has no value
  std::string_view value;
};

std::vector<InfoLine> info_lines(std::string_view text) {
  std::vector<InfoLine> lines;
  for (size_t end = 0; (end = text.find("\r\n")) != std::string_view::npos; text.remove_prefix(end + 2)) {
    const std::string_view line = text.substr(0, end);
    const size_t colon = line.find(':');
    lines.push_back({line.substr(0, colon), colon == std::string_view::npos ? "" : line.substr(colon + 1)});
  }
  return lines;
}

// The number behind the label; 0 when there is none.
uint64_t info_number(std::string_view value, std::string_view label = "") {
  const size_t at = value.find(label);
  uint64_t number = 0;
  if (at != std::string_view::npos) std::from_chars(value.begin() + at + label.size(), value.end(), number);
  return number;
}

// Nothing: each node's value is its own.
std::optional<Total> total_of(std::string_view field) {
  if (field.starts_with(kCommandField)) {
    const commands::CommandSpec* spec = commands::find_by_full_name(field.substr(kCommandField.size()));
    const bool replicated = spec != nullptr && (spec->has(commands::kWrite) || spec->group == "transactions");
    return replicated ? Total::kSumOfPrimaries : Total::kSum;
  }
  const auto* row = std::ranges::find(kTotals, field, &std::pair<std::string_view, Total>::first);
  return row != std::end(kTotals) ? std::optional(row->second) : std::nullopt;
}

using InfoValues = std::vector<std::string_view>;

uint64_t sum_of(const InfoValues& values, std::string_view label = "") {
  uint64_t sum = 0;
  for (const std::string_view value : values) sum += info_number(value, label);
  return sum;
}

std::string join_values(Total total, const InfoValues& values) {
  const auto number = [](std::string_view value) { return info_number(value); };
  switch (total) {
    case Total::kSum:
    case Total::kSumOfPrimaries:
      break;
    case Total::kLargest:
      return std::string(std::ranges::max(values, {}, number));
    case Total::kSmallest:
      return std::string(std::ranges::min(values, {}, number));
    case Total::kWorst:
      return std::string(std::ranges::min(values, {}, [](std::string_view value) { return value == "ok"; }));
  }
  return std::to_string(sum_of(values));
}

std::string join_command_stats(const InfoValues& values) {
  const uint64_t calls = sum_of(values, "calls=");
  const uint64_t micros = sum_of(values, "usec=");
  return fmt::format("calls={},usec={},usec_per_call={:.2f},rejected_calls={},failed_calls={}", calls, micros,
                     calls == 0 ? 0.0 : static_cast<double>(micros) / static_cast<double>(calls),
                     sum_of(values, "rejected_calls="), sum_of(values, "failed_calls="));
}

std::map<std::string_view, InfoValues> values_by_field(const NodeInfos& infos) {
  std::map<std::string_view, InfoValues> values;
  for (const auto* texts : {&infos.of_primaries, &infos.of_others}) {
    for (const std::string_view text : *texts) {
      for (const auto& [name, value] : info_lines(text)) {
        const std::optional<Total> total = total_of(name);
        if (total && (total != Total::kSumOfPrimaries || texts == &infos.of_primaries)) values[name].push_back(value);
      }
    }
  }
  return values;
}

std::string joined_field(std::string_view name, const std::map<std::string_view, InfoValues>& values) {
  const auto twice = name == "blocked_clients" ? values.find("forwarded_blocked_clients") : values.end();
  if (twice == values.end()) return join_values(*total_of(name), values.at(name));
  const uint64_t counted = sum_of(values.at(name));
  return std::to_string(counted - std::min(counted, sum_of(twice->second)));
}

}  // namespace

std::string with_totals(std::string_view own, const NodeInfos& infos) {
  const std::map<std::string_view, InfoValues> values = values_by_field(infos);
  const auto is_command = [](const auto& field) { return field.first.starts_with(kCommandField); };
  const bool joins_commands = std::ranges::any_of(values, is_command);
  std::string out;
  for (const auto& [name, value] : info_lines(own)) {
    if (joins_commands && name.starts_with(kCommandField)) continue;
    const bool is_field = !name.empty() && !name.starts_with('#');
    out.append(name).append(is_field ? ":" : "");
    out.append(values.contains(name) ? joined_field(name, values) : std::string(value)).append("\r\n");
    // Other nodes may have run commands that this one has not.
    if (name != "# Commandstats") continue;
    for (const auto& [field, lines] : values | std::views::filter(is_command)) {
      out += fmt::format("{}:{}\r\n", field, join_command_stats(lines));
    }
  }
  return out;
}

}  // namespace guccho::runtime
