// Shares the terminal's rows between the nodes and the events.
#include "operator/app/live_table.h"

#include <fmt/format.h>

#include <algorithm>

#include "operator/model/print.h"

namespace guccho::ops::app {
namespace {

constexpr size_t kFewestRows = 6;

// The newest events that fit whole, behind an empty line. If even the newest one does not fit, its beginning.
std::vector<std::string> event_lines(const std::deque<Event>& events, size_t columns, size_t room) {
  std::vector<std::string> lines;
  for (auto event = events.rbegin(); event != events.rend() && lines.size() + 1 < room; ++event) {
    auto parts = folded(fmt::format("{} {}", clock_text(event->at), event_text(*event)), columns);
    if (lines.size() + 1 + parts.size() > room) {
      if (!lines.empty()) break;
      parts.resize(room - 1);
    }
    lines.insert(lines.begin(), parts.begin(), parts.end());
  }
  if (!lines.empty()) lines.emplace(lines.begin());
  return lines;
}

}  // namespace

std::string event_text(const Event& event) {
  const bool warns = event.severity == Event::Severity::kWarning;
  return printable(fmt::format("{}{}: {}", warns ? "! " : "", event.reason, event.message));
}

std::vector<std::string> live_table(const RedisCluster& cluster, const std::vector<Row>& rows,
                                    const std::deque<Event>& events, TerminalSize size) {
  const size_t room = std::max(size.rows, kFewestRows) - 3;  // above the last two lines and the cursor
  std::vector<std::string> lines = summary_lines(cluster);
  if (std::string moves = moves_line(cluster.status); !moves.empty()) lines.push_back(std::move(moves));
  lines.emplace_back();
  for (std::string& line : table_lines(rows, size.columns)) lines.push_back(std::move(line));

  const auto below = event_lines(events, size.columns, std::max(room - std::min(lines.size(), room), room / 3));
  if (lines.size() + below.size() > room) {
    lines.resize(room - below.size());
    lines.back() = "... `guccho status` shows all nodes";
  }
  lines.insert(lines.end(), below.begin(), below.end());
  lines.emplace_back();
  const bool keeps_keys = cluster.spec.persistence.mode != PersistenceMode::kNone;
  lines.push_back(
      fmt::format("Ctrl-C leaves the nodes running; `guccho down` ends them{}.", keeps_keys ? "" : " and their keys"));
  for (std::string& line : lines) line = shortened(line, size.columns);
  return lines;
}

}  // namespace guccho::ops::app
