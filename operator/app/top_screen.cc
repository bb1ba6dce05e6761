// Users' text is the last column of its table, so that its width moves no figure.
#include "operator/app/top_screen.h"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <span>

namespace guccho::ops::app {
namespace {

using TopTable = std::vector<std::string>;  // the heading, then the rows

constexpr size_t kWidestNodeName = 19;

std::string scaled(double value, double step, std::span<const std::string_view> units) {
  size_t unit = 0;
  for (; value >= 999.5 && unit + 1 < units.size(); ++unit) value /= step;
  const bool has_fraction = value < 9.95 && (unit != 0 || (value > 0 && value < 0.95));
  return fmt::format("{:.{}f}{}", value, has_fraction ? 1 : 0, units[unit]);
}

std::string short_count(auto count) {
  constexpr std::string_view kUnits[] = {"", "k", "M", "G"};
  return scaled(static_cast<double>(count), 1000, kUnits);
}

std::string short_bytes(auto bytes) {
  constexpr std::string_view kUnits[] = {"B", "Ki", "Mi", "Gi", "Ti"};
  return scaled(static_cast<double>(bytes), 1024, kUnits);
}

std::string short_time(double seconds) {
  constexpr std::string_view kUnits[] = {"us", "ms", "s"};
  if (seconds < 120) return scaled(seconds * 1e6, 1000, kUnits);
  return seconds < 7200 ? fmt::format("{:.0f}m", seconds / 60) : fmt::format("{:.0f}h", seconds / 3600);
}

std::string short_share(double ratio) {
  return fmt::format("{:.0f}%", 100 * ratio);
}

// The end of a name tells the nodes apart.
std::string node_cell(std::string_view name, size_t width) {
  if (name.size() > width) return printable(fmt::format("<{}", name.substr(name.size() - width + 1)));
  return printable(fmt::format("{:{}}", name, width));
}

std::string key_cell(const auto& row) {
  return row.database == 0 ? row.key : fmt::format("(db {}) {}", row.database, row.key);
}

TopTable shards_table(const top::Overview& overview, size_t width) {
  constexpr std::string_view kRow = "{} {:10} {:>5} {:>6} {:>5} {:>6} {:>4} {:>7} {:>5} {:>4}";
  TopTable table = {fmt::format(kRow, node_cell("PRIMARY", width), "STATE", "SLOTS", "COPIES", "KEYS", "MEMORY", "FULL",
                                "CALLS/S", "ERR/S", "CPU")};
  for (const top::ShardRow& row : overview.shards) {
    const auto if_known = [&](const std::string& text) { return row.memory_bytes != 0 ? text : "-"; };
    const std::string full =
        row.memory_limit_bytes == 0 ? "-" : fmt::format("{}%", 100 * row.memory_bytes / row.memory_limit_bytes);
    table.push_back(fmt::format(kRow, node_cell(row.primary, width), row.state, row.slots,
                                fmt::format("{}/{}", row.copies, row.nodes), if_known(short_count(row.keys)),
                                if_known(short_bytes(row.memory_bytes)), full,
                                if_known(short_count(row.calls_per_second)), short_count(row.errors_per_second),
                                if_known(short_share(row.cpu_ratio))));
  }
  return table;
}

TopTable commands_and_clients_table(const top::Overview& overview) {
  constexpr std::string_view kCommand = "{:16.16} {:>7} {:>4} {:>6}";
  constexpr std::string_view kClient = "{:>8} {:>7} {}";
  TopTable table = {fmt::format(kCommand, "COMMAND", "CALLS/S", "CPU", "MEAN") +
                    fmt::format(kClient, "CONNS", "BUFFERS", "CLIENT")};
  for (const top::CommandRow& row : overview.commands) {
    table.push_back(fmt::format(kCommand, row.command, short_count(row.calls_per_second), short_share(row.cpu_ratio),
                                row.calls_per_second != 0 ? short_time(row.cpu_ratio / row.calls_per_second) : "-"));
  }
  table.resize(std::max(table.size(), overview.clients.size() + 1), fmt::format(kCommand, "", "", "", ""));
  for (size_t line = 1; const top::ClientRow& row : overview.clients)
    table[line++] += fmt::format(kClient, row.connections, short_bytes(row.buffer_bytes), row.client);
  return table;
}

TopTable hot_keys_table(const top::Overview& overview, size_t width) {
  constexpr std::string_view kRow = "{} {:>7} {:>4} {:>7}  {}";
  TopTable table = {fmt::format(kRow, node_cell("NODE", width), "CALLS/S", "CPU", "BYTES/S", "HOT KEY")};
  for (const top::HotKeyRow& row : overview.hot_keys) {
    table.push_back(fmt::format(kRow, node_cell(row.node, width),
                                row.calls_per_second > 0 ? short_count(row.calls_per_second) : "-",
                                row.cpu_ratio > 0 ? short_share(row.cpu_ratio) : "-",
                                row.bytes_per_second > 0 ? short_bytes(row.bytes_per_second) : "-", key_cell(row)));
  }
  return table;
}

TopTable big_keys_table(const top::Overview& overview, size_t width) {
  constexpr std::string_view kRow = "{} {:>20}  {}";
  TopTable table = {fmt::format(kRow, node_cell("NODE", width), "MEMORY", "BIG KEY")};
  for (const top::BigKeyRow& row : overview.big_keys)
    table.push_back(fmt::format(kRow, node_cell(row.node, width), short_bytes(row.bytes), key_cell(row)));
  return table;
}

TopTable slow_commands_table(const top::Overview& overview, size_t width) {
  constexpr std::string_view kRow = "{} {:>12} {:>7}  {}";
  TopTable table = {fmt::format(kRow, node_cell("NODE", width), "AGO", "TOOK", "SLOW COMMAND")};
  for (const top::SlowCommandRow& row : overview.slow_commands) {
    const std::string age =
        row.age_seconds < 120 ? fmt::format("{}s", row.age_seconds) : short_time(static_cast<double>(row.age_seconds));
    table.push_back(fmt::format(kRow, node_cell(row.node, width), age, short_time(row.seconds), row.command));
  }
  return table;
}

std::string top_headline(const top::Overview& overview) {
  top::ShardRow sum;
  for (const top::ShardRow& row : overview.shards) {
    sum.slots += row.state == "down" || row.state == "busy" ? 0 : row.slots;
    sum.keys += row.keys;
    sum.calls_per_second += row.calls_per_second;
    sum.errors_per_second += row.errors_per_second;
  }
  return fmt::format("{} of {} shards ok, {} slots served, {} keys, {} calls/s, {} errors/s",
                     std::ranges::count(overview.shards, "ok", &top::ShardRow::state), overview.shards.size(),
                     sum.slots, short_count(sum.keys), short_count(sum.calls_per_second),
                     short_count(sum.errors_per_second));
}

// The tables take turns to get a line.
void cut_tables(std::span<TopTable> tables, size_t room) {
  std::vector<size_t> lengths(tables.size());
  for (size_t turn = 0, turns = room * tables.size(); turn < turns && room != 0; ++turn) {
    const size_t table = turn % tables.size();
    if (lengths[table] == tables[table].size()) continue;
    ++lengths[table];
    --room;
  }
  for (size_t table = 0; table < tables.size(); ++table) tables[table].resize(lengths[table]);
}

nlohmann::ordered_json json_rows(const auto& rows, auto object_of) {
  nlohmann::ordered_json list = nlohmann::ordered_json::array();
  for (const auto& row : rows) list.push_back(object_of(row));
  return list;
}

}  // namespace

std::vector<std::string> top_lines(const top::Overview& overview, TerminalSize size) {
  size_t width = std::string_view("PRIMARY").size();
  for (const top::ShardRow& row : overview.shards) width = std::clamp(row.primary.size(), width, kWidestNodeName);
  std::vector<std::string> lines = {top_headline(overview)};
  if (const size_t count = overview.problems.size(); count != 0)
    lines.push_back(
        fmt::format("! {}{}", count > 1 ? fmt::format("{} nodes, first ", count) : "", overview.problems.front()));
  std::vector<TopTable> tables = {shards_table(overview, width), commands_and_clients_table(overview),
                                  hot_keys_table(overview, width), big_keys_table(overview, width),
                                  slow_commands_table(overview, width)};
  const size_t rows = std::max<size_t>(size.rows, 2) - 1;
  // A table needs an empty line, its heading and a row.
  tables.resize(std::clamp<size_t>((rows - 1) / 3, 1, tables.size()));
  cut_tables(tables, rows - std::min(rows, lines.size() + tables.size() - 1));
  for (const TopTable& table : tables) {
    if (&table != &tables.front()) lines.emplace_back();
    lines.insert(lines.end(), table.begin(), table.end());
  }
  lines.resize(std::min(lines.size(), rows));
  for (std::string& line : lines) line = shortened(line, size.columns);
  return lines;
}

std::string top_json(const top::Overview& overview) {
  using Object = nlohmann::ordered_json;
  Object out;
  out["shards"] = json_rows(overview.shards, [](const top::ShardRow& row) {
    return Object{{"primary", printable(row.primary)},
                  {"state", row.state},
                  {"slots", row.slots},
                  {"copies", row.copies},
                  {"nodes", row.nodes},
                  {"keys", row.keys},
                  {"memoryBytes", row.memory_bytes},
                  {"memoryLimitBytes", row.memory_limit_bytes},
                  {"callsPerSecond", row.calls_per_second},
                  {"errorsPerSecond", row.errors_per_second},
                  {"cpuRatio", row.cpu_ratio}};
  });
  out["commands"] = json_rows(overview.commands, [](const top::CommandRow& row) {
    return Object{{"command", row.command}, {"callsPerSecond", row.calls_per_second}, {"cpuRatio", row.cpu_ratio}};
  });
  out["hotKeys"] = json_rows(overview.hot_keys, [](const top::HotKeyRow& row) {
    return Object{{"key", row.key},
                  {"database", row.database},
                  {"node", row.node},
                  {"callsPerSecond", row.calls_per_second},
                  {"cpuRatio", row.cpu_ratio},
                  {"bytesPerSecond", row.bytes_per_second}};
  });
  out["bigKeys"] = json_rows(overview.big_keys, [](const top::BigKeyRow& row) {
    return Object{{"key", row.key}, {"database", row.database}, {"node", row.node}, {"bytes", row.bytes}};
  });
  out["slowCommands"] = json_rows(overview.slow_commands, [](const top::SlowCommandRow& row) {
    return Object{
        {"command", row.command}, {"node", row.node}, {"ageSeconds", row.age_seconds}, {"seconds", row.seconds}};
  });
  out["clients"] = json_rows(overview.clients, [](const top::ClientRow& row) {
    return Object{{"client", row.client}, {"connections", row.connections}, {"bufferBytes", row.buffer_bytes}};
  });
  out["problems"] = overview.problems;
  return out.dump(-1, ' ', false, Object::error_handler_t::replace);
}

}  // namespace guccho::ops::app
