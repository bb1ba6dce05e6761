// The branches of a chain are shown as one.
#include "operator/app/backup_listing.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace guccho::ops::app {

using namespace transfer;

namespace {

// A flush, or a mass deletion.
struct Loss {
  std::string text;
  OrderedJson json;
  bool is_flush = true;
};

Loss loss_of(const Coverage::Flush& flush) {
  Loss out{flush.command(), {{"command", flush.command()}}};
  if (!flush.database) return out;
  out.text += fmt::format(" of database {}", *flush.database);
  out.json["database"] = *flush.database;
  return out;
}

Loss loss_of(const Coverage::Deletion& deletion) {
  const std::set<uint64_t>& databases = deletion.databases;
  const std::string where =
      fmt::format(" in database{} {}", databases.size() > 1 ? "s" : "", fmt::join(databases, ", "));
  return {fmt::format("deletion of {} keys{} (of {} in all)", deletion.keys(), databases.empty() ? "" : where,
                      deletion.keys_before),
          {{"keys", deletion.keys()}, {"keysBefore", deletion.keys_before}, {"databases", databases}},
          false};
}

// The oldest first.
std::vector<Loss> losses_in(const Backup& base) {
  std::map<std::pair<UnixMillis, std::string>, Loss> sorted;
  const auto add = [&](const auto& event) {
    Loss loss = loss_of(event);
    loss.text += fmt::format(" between {} and {}", time_text(event.before), time_text(event.after));
    loss.json.update({{"before", time_text(event.before)}, {"after", time_text(event.after)}});
    sorted.try_emplace({event.before, loss.text}, loss);
  };
  for (const ChainTip* tip : base.tips()) {
    for (const Coverage::Flush& flush : tip->coverage.flushes) add(flush);
    for (const Coverage::Deletion& deletion : tip->coverage.deletions) {
      if (deletion.is_mass()) add(deletion);
    }
  }
  std::vector<Loss> out;
  out.reserve(sorted.size());
  for (auto& [key, loss] : sorted) out.push_back(std::move(loss));
  return out;
}

void add_coverage(OrderedJson& entry, const Backup& base) {
  for (const char* list : {"windows", "flushes", "deletions"}) entry[list] = OrderedJson::array();
  for (const auto& [first, last] : base.windows())
    entry["windows"].push_back({{"from", time_text(first)}, {"to", time_text(last)}});
  for (const Loss& loss : losses_in(base)) entry[loss.is_flush ? "flushes" : "deletions"].push_back(loss.json);
}

}  // namespace

OrderedJson summary_of(const Backup& backup) {
  if (!backup.manifest) return {{"id", backup.id()}};
  const Manifest& manifest = *backup.manifest;
  return {{"id", backup.id()},        {"series", manifest.series}, {"time", time_text(manifest.time)},
          {"keys", manifest.keys()},  {"bytes", manifest.bytes()}, {"shards", manifest.files.size()},
          {"cluster", backup.cluster}};
}

OrderedJson list_entry_of(const Backup& backup) {
  OrderedJson entry = summary_of(backup);
  entry["whole"] = backup.is_whole();
  entry["held"] = !backup.hold.empty();
  if (!backup.problem.empty()) entry["problem"] = backup.problem;
  if (!backup.chain_problem.empty()) entry["chainProblem"] = backup.chain_problem;
  if (backup.chain && backup.is_whole()) add_coverage(entry, backup);
  return entry;
}

std::string contents_of(const Manifest& manifest) {
  return fmt::format("{} keys, {}{}{}, {} shard(s), as of {}", manifest.keys(), size_text(manifest.bytes()),
                     manifest.packing.compresses ? ", compressed" : "",
                     manifest.packing.encrypts() ? ", encrypted" : "", manifest.files.size(), time_text(manifest.time));
}

std::string list_line_of(const Backup& backup) {
  std::string line =
      backup.id() + "  " + (backup.is_whole() ? contents_of(*backup.manifest) : "NOT WHOLE: " + backup.problem);
  if (backup.manifest && !backup.manifest->series.empty()) line += ", series " + backup.manifest->series;
  if (backup.manifest) line += ", cluster " + backup.cluster;
  return backup.hold.empty() ? line : line + ", HELD: " + backup.hold;
}

ClusterWindows windows_of(std::span<const Backup> backups) {
  ClusterWindows out;
  for (const Backup& base : backups) {
    if (base.is_whole()) std::ranges::copy(base.windows(), std::back_inserter(out[base.cluster]));
  }
  for (auto& [cluster, windows] : out) windows = merge_windows(std::move(windows));
  return out;
}

void add_chain_lines(TransferResult& out, const Backup& base, const ClusterWindows& all) {
  if (!base.chain_problem.empty()) out.lines.push_back("  NOT WHOLE: " + base.chain_problem);
  if (!base.chain || !base.is_whole()) return;
  const Windows& merged = all.at(base.cluster);
  for (const auto& [first, last] : base.windows()) {
    const auto begun = std::ranges::find(merged, first, &Coverage::Window::first);
    if (begun != merged.begin() && begun != merged.end()) {
      const std::string from = time_text(std::prev(begun)->last);
      out.lines.push_back(fmt::format("  gap    {} to {}", from, time_text(first)));
      out.json["gaps"].push_back({{"cluster", base.cluster}, {"from", from}, {"to", time_text(first)}});
    }
    out.lines.push_back(fmt::format("  window {} to {}", time_text(first), time_text(last)));
  }
  for (const Loss& loss : losses_in(base)) out.lines.push_back("  " + loss.text);
}

}  // namespace guccho::ops::app
