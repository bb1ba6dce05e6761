// Runs and words the result of backup, and its subcommands list, verify and prune.
#include <fmt/format.h>

#include "operator/app/transfer_commands.h"
#include "operator/transfer/backups/backup.h"

namespace guccho::ops::app {

using namespace transfer;

OrderedJson summary_of(const Manifest& manifest) {
  return {{"id", manifest.id},       {"series", manifest.series}, {"time", time_text(manifest.time)},
          {"keys", manifest.keys()}, {"bytes", manifest.bytes()}, {"shards", manifest.files.size()}};
}

std::string contents_of(const Manifest& manifest) {
  return fmt::format("{} keys, {}, {} shard(s), as of {}", manifest.keys(), size_text(manifest.bytes()),
                     manifest.files.size(), time_text(manifest.time));
}

Result<TransferResult> do_prune(Store& store, const PruneOrder& order, const Run& run) {
  const Result<std::vector<std::string>> removed = prune(store, order, run);
  if (!removed) return error_of(removed);
  TransferResult out{.json = {{"removed", *removed}}};
  for (const std::string& id : *removed) out.lines.push_back("removed " + store.path_of(id));
  return out;
}

Result<TransferResult> do_prune(const Transfer& command, TransferParts& parts, const Run& run) {
  return do_prune(*parts.store, {command.keep, command.series, command.id}, run);
}

Result<TransferResult> do_backup(const Transfer& command, TransferParts& parts, const Run& run) {
  const Result<Manifest> manifest = back_up(*parts.cluster, *parts.store, command.id, command.series, run);
  if (!manifest) return error_of(manifest);
  TransferResult out{{fmt::format("{}: {}", parts.store->path_of(manifest->id), contents_of(*manifest))},
                     summary_of(*manifest)};
  if (command.keep == 0) return out;
  const Result<TransferResult> pruned = do_prune(*parts.store, {command.keep, command.series}, run);
  if (!pruned)
    return fail(fmt::format("the backup '{}' is whole, but pruning failed: {}", manifest->id, pruned.error().text));
  out.lines.insert(out.lines.end(), pruned->lines.begin(), pruned->lines.end());
  out.json.update(pruned->json);
  return out;
}

Result<TransferResult> do_list(const Transfer&, TransferParts& parts, const Run&) {
  Store& store = *parts.store;
  const Result<Catalog> catalog = read_catalog(store);
  if (!catalog) return error_of(catalog);
  TransferResult out{.json = {{"backups", OrderedJson::array()}}};
  for (const Backup& backup : catalog->backups) {
    OrderedJson entry = backup.manifest ? summary_of(*backup.manifest) : OrderedJson{{"id", backup.id()}};
    entry["whole"] = backup.problem.empty();
    if (!backup.problem.empty()) entry["problem"] = backup.problem;
    out.json["backups"].push_back(entry);
    const std::string series =
        backup.manifest && !backup.manifest->series.empty() ? ", series " + backup.manifest->series : "";
    const bool is_whole = backup.manifest && backup.problem.empty();
    out.lines.push_back(fmt::format("{}  {}{}", backup.id(),
                                    is_whole ? contents_of(*backup.manifest) : "NOT WHOLE: " + backup.problem, series));
  }
  if (out.lines.empty()) out.lines.push_back(store.path_of("") + " has no backup");
  return out;
}

Result<TransferResult> do_verify(const Transfer& command, TransferParts& parts, const Run& run) {
  Store& store = *parts.store;
  const Result<Catalog> catalog = read_catalog(store);
  const Result<const Backup*> backup = catalog ? choose(*catalog, store, command.id) : error_of(catalog);
  if (const Status good = backup ? verify(store, **backup, run) : error_of(backup); !good) return error_of(good);
  const Manifest manifest = (*backup)->manifest.value_or(Manifest());
  return TransferResult{{fmt::format("{} is good: {}", store.path_of((*backup)->folder), contents_of(manifest))},
                        summary_of(manifest)};
}

}  // namespace guccho::ops::app
