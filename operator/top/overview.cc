// Rates are differences between two looks at one process. A replica counts its primary's writes too, so only primaries
// count for calls.
#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <functional>
#include <ranges>
#include <string_view>
#include <tuple>

#include "node/base/encoding.h"
#include "node/resp/reply_reader.h"
#include "operator/top/readings.h"
#include "operator/transfer/client/connection.h"

namespace guccho::top {
namespace {

using transfer::info_field;
using transfer::number_in;

constexpr size_t kMostRows = 64;
constexpr std::string_view kStatesByUrgency[] = {"down", "busy", "full", "incomplete", "degraded", "ok"};

auto lines_of(std::string_view text) {
  return text | std::views::split('\n') |
         std::views::transform([](auto line) { return std::string_view(line.begin(), line.end()); });
}

std::string_view value_after(std::string_view line, std::string_view prefix) {
  const size_t at = line.find(prefix);
  line.remove_prefix(at == std::string_view::npos ? line.size() : at + prefix.size());
  return line.substr(0, line.find(' '));
}

// The rate of a field of INFO, or of a part of it such as "calls=".
double rate_of(const Readings& before, const Reading& now, std::string_view field, std::string_view part = "") {
  const auto earlier = before.find(now.node.id);
  if (earlier == before.end() || now.info.empty()) return 0;
  if (info_field(earlier->second.info, "run_id") != info_field(now.info, "run_id")) return 0;
  const auto value = [&](const Reading& reading) {
    return std::strtod(std::string(value_after(info_field(reading.info, field), part)).c_str(), nullptr);
  };
  const std::chrono::duration<double> time = now.info_at - earlier->second.info_at;
  return std::max(0.0, value(now) - value(earlier->second)) / time.count();
}

template <class Row>
Row& row_named(std::vector<Row>& rows, std::string Row::* field, const std::string& name) {
  const auto known = std::ranges::find(rows, name, field);
  Row& row = known != rows.end() ? *known : rows.emplace_back();
  row.*field = name;
  return row;
}

std::string state_of(const ShardRow& row, const Reading& primary) {
  if (primary.info.empty() || info_field(primary.info, "awaiting_data") == "1" ||
      info_field(primary.info, "loading") == "1")
    return "down";
  if (primary.problem.contains("BUSY") || number_in(info_field(primary.info, "slowest_worker_turn_age_ms")) > 2000)
    return "busy";
  const bool evicts = info_field(primary.info, "maxmemory_policy").starts_with("allkeys");
  if (!evicts && row.memory_limit_bytes != 0 && row.memory_bytes > row.memory_limit_bytes / 10 * 9) return "full";
  if (!info_field(primary.info, "incomplete").empty()) return "incomplete";
  return row.copies < row.nodes ? "degraded" : "ok";
}

// A replaced primary follows nobody while it is silent. Its name, such as demo-2-0, still tells its shard.
bool is_in_shard(const Reading& node, const Reading& primary) {
  if (&node == &primary || node.node.primary == primary.node.id) return true;
  const auto shard_part = [](std::string_view name) { return name.substr(0, name.rfind('-')); };
  return node.info.empty() && node.node.primary.empty() && node.node.slots.empty() &&
         shard_part(node.name) == shard_part(primary.name);
}

ShardRow shard_of(const Readings& before, const Readings& now, const Reading& primary) {
  const auto number = [&](std::string_view field) { return number_in(info_field(primary.info, field)); };
  ShardRow row{.primary = primary.name,
               .slots = static_cast<int64_t>(primary.node.slots.size()),
               .memory_bytes = number("used_memory"),
               .memory_limit_bytes = number(number("mem_data_limit") != 0 ? "mem_data_limit" : "maxmemory"),
               .calls_per_second = rate_of(before, primary, "total_commands_processed"),
               .cpu_ratio = rate_of(before, primary, "used_cpu_user") + rate_of(before, primary, "used_cpu_sys")};
  for (const std::string_view line : lines_of(primary.info)) {
    if (line.starts_with("db")) row.keys += number_in(value_after(line, ":keys="));
  }
  for (const Reading& each : now | std::views::values) {
    if (!is_in_shard(each, primary)) continue;
    ++row.nodes;
    row.copies += !each.info.empty() && info_field(each.info, "master_link_status") != "down" ? 1 : 0;
    row.errors_per_second += rate_of(before, each, "total_error_replies");
  }
  row.state = state_of(row, primary);
  return row;
}

void add_commands(std::vector<CommandRow>& rows, const Readings& before, const Reading& reading) {
  constexpr std::string_view kPrefix = "cmdstat_";
  for (const std::string_view line : lines_of(reading.info)) {
    const std::string_view field = line.substr(0, line.find(':'));
    if (!field.starts_with(kPrefix)) continue;
    const double calls = rate_of(before, reading, field, "calls=");
    const double micros = rate_of(before, reading, field, "usec=");
    if (calls == 0 && micros == 0) continue;
    CommandRow& row = row_named(rows, &CommandRow::command, printable(field.substr(kPrefix.size())));
    row.calls_per_second += calls;
    row.cpu_ratio += micros / 1e6;
  }
}

void add_keys(Overview& out, const Reading& reading) {
  std::map<std::pair<std::string, int64_t>, HotKeyRow> hot;
  for (resp::Elements fields(reading.hot_keys); fields.left() >= 2;) {
    const std::string_view list = resp::text_of(fields.next());
    for (resp::Elements entries(fields.next()); entries.left() != 0;) {
      resp::Elements entry(entries.next());
      const std::string key = printable(resp::text_of(entry.next()));
      const int64_t amount = resp::integer_of(entry.next());
      const int64_t database = resp::integer_of(entry.next());
      if (list == "by-memory-bytes") {
        if (reading.node.is_primary) out.big_keys.push_back({key, database, reading.name, amount});
        continue;
      }
      HotKeyRow& row = hot.try_emplace({key, database}, HotKeyRow{key, database, reading.name}).first->second;
      if (list == "by-calls") row.calls_per_second = static_cast<double>(amount);
      if (list == "by-cpu-time-us") row.cpu_ratio = static_cast<double>(amount) / 1e6;
      if (list == "by-net-bytes") row.bytes_per_second = static_cast<double>(amount);
    }
  }
  std::ranges::copy(hot | std::views::values, std::back_inserter(out.hot_keys));
}

// The node's own clock gives the age. A replica also logs its primary's writes, which have no client there.
void add_slow_commands(std::vector<SlowCommandRow>& rows, const Reading& reading) {
  const int64_t now = number_in(info_field(reading.info, "server_time_usec")) / 1'000'000;
  for (resp::Elements log(reading.slow_log); log.left() != 0;) {
    resp::Elements entry(log.next());
    entry.next();
    SlowCommandRow row{.node = reading.name,
                       .age_seconds = std::max<int64_t>(now - resp::integer_of(entry.next()), 0),
                       .seconds = static_cast<double>(resp::integer_of(entry.next())) / 1e6};
    for (resp::Elements words(entry.next()); words.left() != 0;)
      row.command += (row.command.empty() ? "" : " ") + printable(resp::text_of(words.next()));
    if (reading.node.is_primary || !resp::text_of(entry.next()).empty()) rows.push_back(std::move(row));
  }
}

std::vector<ClientRow> clients_of(const Readings& readings) {
  std::map<std::string_view, ClientRow> groups;
  for (const Reading& reading : readings | std::views::values) {
    for (const std::string_view line : lines_of(reading.clients)) {
      const bool is_own = line.contains(" lib-name=guccho-") || line.contains(" flags=S") || line.contains(" flags=M");
      if (line.empty() || is_own) continue;
      const std::string_view address = value_after(line, " addr=");
      std::string_view name = value_after(line, " name=");
      if (name.empty()) name = address.substr(0, address.rfind(':'));
      ClientRow& row = groups.try_emplace(name, ClientRow{printable(name)}).first->second;
      ++row.connections;
      row.buffer_bytes += number_in(value_after(line, " tot-mem="));
    }
  }
  const auto rows = groups | std::views::values;
  return {rows.begin(), rows.end()};
}

template <class Row>
void keep_greatest(std::vector<Row>& rows, auto measure) {
  std::ranges::stable_sort(rows, std::greater(), measure);
  rows.resize(std::min(rows.size(), kMostRows));
}

// A key ranks by the measure in which it is closest to the leader, so the leaders of all three come first.
void keep_hottest(std::vector<HotKeyRow>& rows) {
  HotKeyRow most{.calls_per_second = 1, .cpu_ratio = 0.01, .bytes_per_second = 1e5};
  for (const HotKeyRow& row : rows) {
    for (const auto field : {&HotKeyRow::calls_per_second, &HotKeyRow::cpu_ratio, &HotKeyRow::bytes_per_second})
      most.*field = std::max(most.*field, row.*field);
  }
  keep_greatest(rows, [&most](const HotKeyRow& row) {
    const auto shares = {row.calls_per_second / most.calls_per_second, row.cpu_ratio / most.cpu_ratio,
                         row.bytes_per_second / most.bytes_per_second};
    return std::pair(std::max(shares), row.calls_per_second);
  });
}

}  // namespace

Overview overview_of(const Readings& before, const Readings& now) {
  Overview out{.clients = clients_of(now)};
  for (const Reading& reading : now | std::views::values) {
    if (!reading.problem.empty()) out.problems.push_back(printable(reading.name + ": " + reading.problem));
    if (const std::string_view reasons = info_field(reading.info, "incomplete"); !reasons.empty())
      out.problems.push_back(printable(reading.name + " is incomplete: " + std::string(reasons)));
    add_keys(out, reading);
    add_slow_commands(out.slow_commands, reading);
    if (!reading.node.is_primary || reading.node.slots.empty()) continue;
    out.shards.push_back(shard_of(before, now, reading));
    add_commands(out.commands, before, reading);
  }
  // Steps of 10 % keep shards with a like load in their places.
  std::ranges::sort(out.shards, {}, [](const ShardRow& row) {
    return std::tuple(std::ranges::find(kStatesByUrgency, row.state), -static_cast<int>(row.cpu_ratio * 10),
                      row.primary.size(), row.primary);
  });
  std::ranges::sort(out.problems);
  keep_greatest(out.commands, &CommandRow::cpu_ratio);
  keep_hottest(out.hot_keys);
  keep_greatest(out.big_keys, &BigKeyRow::bytes);
  keep_greatest(out.slow_commands,
                [](const SlowCommandRow& row) { return std::pair(-row.age_seconds / 60, row.seconds); });
  keep_greatest(out.clients, &ClientRow::connections);
  return out;
}

}  // namespace guccho::top
