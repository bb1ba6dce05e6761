// Comparing replication IDs.
#include "operator/transfer/archive/succession.h"

#include <fmt/format.h>

#include <algorithm>

#include "operator/transfer/client/connection.h"

namespace guccho::transfer {
namespace {

std::vector<ArchiverReport> read_archivers(std::string_view reply) {
  std::vector<ArchiverReport> out;
  for (const std::string& word : words_in(info_field(reply, "archivers"))) {
    const std::vector<std::string> parts = words_in(word, '/');
    if (parts.size() >= 3) out.push_back({.id = parts[0], .chain = parts[1], .silence = Millis(number_in(parts[2]))});
  }
  return out;
}

}  // namespace

NodeReport NodeReport::read(std::string_view reply) {
  return {.is_owner = info_field(reply, "owner") == "1",
          .owners = std::string(info_field(reply, "owners")),
          .memory = static_cast<uint64_t>(number_in(info_field(reply, "data"))),
          .history = std::string(info_field(reply, "replid")),
          .former_history = std::string(info_field(reply, "former")),
          .fork = number_in(info_field(reply, "fork")),
          .root = std::string(info_field(reply, "root")),
          .archivers = read_archivers(reply)};
}

Status confirm_held(const std::map<std::string, std::string>& held, const NodeReports& later) {
  size_t answered = 0;
  size_t confirmed = 0;
  std::set<std::string> views;
  for (const auto& [node, report] : later) {
    if (!report) continue;
    ++answered;
    views.insert(report->owners);
    if (!report->is_owner) continue;
    if (!held.contains(node) || held.at(node) != report->history) return fail("a shard has a new primary");
    ++confirmed;
  }
  if (confirmed != held.size()) return fail("a primary has not confirmed its role");
  // A silent member may have won an election. Then the others must show that it has not.
  if (answered == later.size() || (views.size() == 1 && 2 * answered >= later.size())) return {};
  return fail(fmt::format("{} of {} nodes answer, and they do not confirm the primaries", answered, later.size()));
}

Result<Succession> match_streams(std::map<StreamId, std::string> histories, const std::vector<NodeReport>& owners) {
  Succession out{.streams = std::vector<std::optional<StreamId>>(owners.size())};
  // A replica that was made a shard of its own has a fork too, so its former primary goes first.
  for (const bool by_fork : {false, true}) {
    for (size_t i = 0; i < owners.size(); ++i) {
      if (out.streams[i] || (by_fork && owners[i].fork < 0)) continue;
      const auto same = std::ranges::find(histories, by_fork ? owners[i].former_history : owners[i].history,
                                          [](const auto& each) -> const std::string& { return each.second; });
      if (same != histories.end()) out.streams[i] = histories.extract(same).key();
    }
  }
  for (const auto& [stream, history] : histories) out.ended.push_back(stream);
  if (out.ended.empty() || std::ranges::all_of(out.streams, &std::optional<StreamId>::has_value)) return out;
  return fail("a primary does not continue the log of its shard");
}

}  // namespace guccho::transfer
