// Rows, columns and summaries.
#include "operator/app/table.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "operator/app/terminal.h"
#include "operator/model/conditions.h"
#include "operator/model/print.h"

namespace guccho::ops::app {
namespace {

const NodeSummary* remembered_at(const RedisClusterStatus& memory, InstanceId place) {
  const auto found = std::ranges::find(memory.nodes, place, &NodeSummary::instance);
  return found == memory.nodes.end() ? nullptr : &*found;
}

// "0-0" where that node lives, or the beginning of its id.
std::string name_of_node(const Observed& observed, const RedisClusterStatus& memory, const NodeId& id) {
  for (const auto& [place, status] : observed.nodes) {
    if (status.id == id) return place.str();
  }
  const auto old = std::ranges::find(memory.nodes, id, &NodeSummary::id);
  return old == memory.nodes.end() ? id.str().substr(0, 8) : old->instance.str();
}

std::string slots_text(const std::vector<SlotRange>& ranges) {
  std::string out;
  for (const SlotRange& range : ranges) {
    if (!out.empty()) out += ' ';
    out += range.first == range.last ? fmt::format("{}", range.first.value)
                                     : fmt::format("{}-{}", range.first.value, range.last.value);
  }
  return out;
}

std::string state_text(const NodeStatus& status) {
  if (status.loading) return "loading";
  if (status.awaiting_data) return status.keys == 0 ? "without data, waits for a replica" : "asks its replicas";
  if (!status.persistence_error.empty()) return "cannot write its files";
  if (status.draining) return "draining";
  if (status.role == Role::kReplica) {
    return status.link == ReplicationLink::kUp ? "following" : std::string(to_string(status.link));
  }
  if (status.slots.empty()) return "empty";
  return status.cluster_ok ? "serving" : "cluster down";
}

Row row_of(const Instance& instance, const Observed& observed, const RedisClusterStatus& memory) {
  Row row;
  row.place = instance.id;
  row.endpoints = instance.endpoints;
  row.incarnation = instance.incarnation;
  const auto found = observed.nodes.find(instance.id);
  if (found == observed.nodes.end()) {
    if (const NodeSummary* old = remembered_at(memory, instance.id)) row.id = old->id.str();
    row.state = std::holds_alternative<Running>(instance.life) ? "silent" : printable(describe(instance.life));
    return row;
  }
  const NodeStatus& status = found->second;
  row.id = status.id.str();
  row.role = status.role == Role::kPrimary ? "primary" : "replica of " + name_of_node(observed, memory, status.primary);
  row.slots = slots_text(status.slots);
  row.keys = status.keys;
  row.in_sync = status.in_sync ? "yes" : "no";
  row.state = state_text(status);
  for (const IncompleteReason& reason : status.incomplete) {
    // The state says why a node lacks its keys.
    if (status.in_sync && !status.loading && !status.awaiting_data) row.state += ", " + printable(reason.name);
  }
  if (status.is_member()) row.state += ", member";
  if (!status.slots.empty() && status.members && status.members->empty()) row.state += ", one copy";
  return row;
}

constexpr std::array<const char*, 8> kHeadings = {"NODE", "ID", "ROLE", "SLOTS", "KEYS", "IN SYNC", "ADDRESS", "STATE"};
constexpr std::array<size_t, 4> kLeftOutFirst = {1, 5, 3, 4};  // ID, IN SYNC, SLOTS, KEYS
using Cells = std::array<std::string, kHeadings.size()>;

std::string address_text(const Endpoints& endpoints) {
  if (endpoints.port == 0) return "";
  std::string text = fmt::format("{}:{}", endpoints.host, endpoints.port);
  if (endpoints.router_port != 0) text += fmt::format(", router {}", endpoints.router_port);
  if (endpoints.reader_port != 0) text += fmt::format(", reader {}", endpoints.reader_port);
  if (endpoints.sentinel_port != 0) text += fmt::format(", sentinel {}", endpoints.sentinel_port);
  if (endpoints.metrics_port != 0) text += fmt::format(", metrics {}", endpoints.metrics_port);
  return text;
}

Cells cells_of(const Row& row) {
  return {
      row.place.str(), row.id.substr(0, 8),         row.role, row.slots, row.keys ? fmt::format("{}", *row.keys) : "",
      row.in_sync,     address_text(row.endpoints), row.state};
}

// Reconciling is for programs, and may say the same as Progressing.
bool repeats_progress(const RedisClusterStatus& status, const Condition& condition) {
  const Condition* progress = status.condition("Progressing");
  return condition.type == "Reconciling" && progress && progress->status == ConditionStatus::kTrue &&
         progress->message == condition.message;
}

std::string age_text(int64_t seconds) {
  for (const auto& [unit, length] : {std::pair("days", 86'400), {"h", 3600}, {"min", 60}}) {
    if (seconds / length >= 2) return fmt::format("{} {}", seconds / length, unit);
  }
  return fmt::format("{} s", std::max<int64_t>(seconds, 0));
}

}  // namespace

std::vector<Row> rows_of(const Observed& observed, const RedisClusterStatus& memory) {
  std::vector<Row> rows;
  for (const Instance& instance : observed.world.instances) rows.push_back(row_of(instance, observed, memory));
  return rows;
}

std::vector<std::string> table_lines(const std::vector<Row>& rows, size_t width) {
  std::vector<Cells> lines(1);
  std::ranges::copy(kHeadings, lines[0].begin());
  for (const Row& row : rows) lines.push_back(cells_of(row));
  std::array<size_t, kHeadings.size()> widths{};
  for (const Cells& line : lines) {
    for (size_t i = 0; i < line.size(); ++i) widths[i] = std::max(widths[i], line[i].size());
  }
  for (const size_t column : kLeftOutFirst) {
    size_t needed = 0;
    for (const size_t one : widths) needed += one == 0 ? 0 : one + 2;
    if (needed - 2 > width) widths[column] = 0;
  }
  std::vector<std::string> out;
  for (const Cells& line : lines) {
    std::string text;
    for (size_t i = 0; i < line.size(); ++i) {
      if (widths[i] != 0) text += fmt::format("{:<{}}  ", line[i], widths[i]);
    }
    text.erase(text.find_last_not_of(' ') + 1);
    out.push_back(std::move(text));
  }
  return out;
}

std::vector<std::string> summary_lines(const RedisCluster& cluster) {
  const RedisClusterStatus& status = cluster.status;
  std::vector<std::string> out = {fmt::format(
      "{}: {}, {} of {} primaries, {} of {} replicas, {} of {} instances ready", cluster.key.name,
      to_string(status.phase), status.primaries, cluster.spec.primaries, status.replicas,
      cluster.spec.primaries * cluster.spec.replicas_per_primary, status.ready_instances, cluster.spec.total())};
  // What should be True is shown while it is not, and the rest while it is.
  for (const Condition& condition : status.conditions) {
    const bool wanted = condition_kind(condition.type).is_good;
    // All instances of a local cluster run on one machine, as asked for.
    if (condition.type == "PlacementLimited" || wanted == (condition.status == ConditionStatus::kTrue)) continue;
    if (repeats_progress(status, condition)) continue;
    if (condition_kind(condition.type).is_note) {
      out.push_back(printable(fmt::format("  note ({}): {}", condition.type, condition.message)));
      continue;
    }
    out.push_back(printable(fmt::format("  {} {}: {}: {}", condition.type, to_string(condition.status),
                                        condition.reason, condition.message)));
  }
  return out;
}

std::vector<std::string> stored_summary_lines(const RedisCluster& cluster, UnixMillis now) {
  // The operator renews the time each minute, and one renewal may fail.
  constexpr std::chrono::seconds kOldest{150};
  std::vector<std::string> lines = summary_lines(cluster);
  if (!cluster.status.checked) return lines;
  const auto age = std::chrono::floor<std::chrono::seconds>(now - *cluster.status.checked);
  if (age <= kOldest) {
    lines.front() += fmt::format(", checked {} ago", age_text(age.count()));
    return lines;
  }
  lines.front().replace(0, cluster.key.name.size(), "  then");
  lines.insert(lines.begin(), fmt::format("{}: Unknown, since no operator has checked it for {}. Is the operator running?",
                                          cluster.key.name, age_text(age.count())));
  return lines;
}

std::string clock_text(UnixMillis time) {
  return time_text(time).substr(11, 8);
}

std::string moves_line(const RedisClusterStatus& status) {
  if (!status.moves) return {};
  const Moves& moves = *status.moves;
  const std::string end = moves.expected_end ? ", until about " + clock_text(*moves.expected_end) : "";
  return fmt::format("  {} of {} slots are still to move since {}{} (UTC)", moves.slots_left, moves.slots_total,
                     clock_text(moves.began), end);
}

static std::string archive_text(const ArchiveStatus& archive, UnixMillis now) {
  if (!archive.since && !archive.last_checkpoint) return "current";
  const std::string age = age_text(std::chrono::floor<std::chrono::seconds>(now - archive.since.value_or(archive.last_checkpoint.value_or(now))).count());
  if (!archive.since) return fmt::format("current, last checkpoint {} old", age);
  if (archive.phase == ArchiveStatus::Phase::kBehind) return fmt::format("behind, last checkpoint {} old", age);
  if (archive.phase == ArchiveStatus::Phase::kStarting) return "starting, no checkpoint after " + age;
  return "unknown, no node has reported a checkpoint for " + age;
}

std::vector<std::string> transfer_lines(const TransfersStatus& status, UnixMillis now) {
  std::vector<std::string> out;
  if (const auto& standby = status.standby) {
    const std::string lag = standby->lag_seconds ? age_text(*standby->lag_seconds) : "unknown";
    out.push_back(printable(fmt::format("  read-only standby: {}, lag {}", standby->state, lag)));
  }
  if (const auto& backup = status.backup; backup && backup->last_time) {
    const auto age = std::chrono::floor<std::chrono::seconds>(now - *backup->last_time);
    out.push_back(printable(fmt::format("  last backup: {}, {} old", backup->last_id, age_text(age.count()))));
  } else if (backup) {
    out.emplace_back("  last backup: none");
  }
  if (!status.archive) return out;
  const ArchiveStatus& archive = *status.archive;
  out.push_back("  archive: " + archive_text(archive, now));
  if (!archive.store_error.empty()) out.push_back(printable("    the store fails: " + archive.store_error));
  for (const ArchiveWindow& window : archive.windows) {
    out.push_back(fmt::format("    window {} to {}", time_text(window.from), window.to ? time_text(*window.to) : "the last checkpoint"));
  }
  return out;
}

std::vector<std::string> changes(const std::vector<Row>& before, const std::vector<Row>& after) {
  std::vector<std::string> out;
  for (const Row& row : after) {
    const auto old = std::ranges::find(before, row.place, &Row::place);
    if (old != before.end()) {
      Row comparable = *old;
      comparable.keys = row.keys;
      if (comparable == row) continue;
    }
    out.push_back(fmt::format("{} {} {} slots [{}] in sync {} {} {}", row.place.str(), row.id.substr(0, 8),
                              row.role.empty() ? "-" : row.role, row.slots, row.in_sync.empty() ? "-" : row.in_sync,
                              address_text(row.endpoints), row.state));
  }
  for (const Row& row : before) {
    if (std::ranges::find(after, row.place, &Row::place) == after.end()) out.push_back(row.place.str() + " removed");
  }
  return out;
}

}  // namespace guccho::ops::app
