// Runs and words the result of backup, and its subcommands list, verify and prune.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "node/base/clock.h"
#include "operator/app/backup_listing.h"
#include "operator/app/last_backup.h"
#include "operator/app/state_path.h"
#include "operator/app/transfer_commands.h"
#include "operator/transfer/archive/archiver.h"
#include "operator/transfer/backups/chain.h"
#include "operator/transfer/backups/chain_tips.h"
#include "operator/transfer/backups/lineage.h"
#include "operator/transfer/backups/prune.h"

namespace guccho::ops::app {

using namespace transfer;

namespace {

BackupOrder backup_order_of(const Transfer& command, const TransferParts& parts) {
  return {command.id, command.series, command.cluster_id, command.loss, parts.packing};
}

PruneOrder prune_order_of(const Transfer& command, const std::string& cluster) {
  return {.retention = {cluster, command.series, command.keep, std::chrono::seconds(command.keep_seconds)},
          .adopts = command.adopt,
          .is_dry_run = command.dry_run};
}

void add_pruned(TransferResult& out, const Pruned& pruned, const Store& store, bool is_dry_run) {
  out.json[is_dry_run ? "wouldRemove" : "removed"] = pruned.removed;
  for (const std::string& id : pruned.removed) {
    out.lines.push_back((is_dry_run ? "would remove " : "removed ") + store.path_of(id));
  }
  for (const auto& [id, reason] : pruned.held) {
    out.json["held"].push_back(id);
    out.lines.push_back(fmt::format("held {}: {}. `guccho backup prune --id` removes it", store.path_of(id), reason));
  }
  for (const auto& [id, reason] : pruned.spared) {
    out.json["spared"].push_back(id);
    out.lines.push_back(fmt::format("kept {}: {}", store.path_of(id), reason));
  }
}

void add_left_out(TransferResult& out, const Pruned& pruned) {
  for (const auto& [owner, count] : pruned.left_out) {
    const auto& [cluster, series] = owner;
    out.json["leftOut"].push_back({{"cluster", cluster}, {"series", series}, {"backups", count}});
    out.lines.push_back(fmt::format("left out {} backup(s) {}. To prune them, use --cluster-id {} {}", count,
                                    series.empty() ? "without a series" : "of the series " + series, cluster,
                                    series.empty() ? "without --series" : "--series " + series));
  }
}

// Without --id and --all: the newest backup, and the chain with the newest state.
Result<std::vector<const Backup*>> backups_to_verify(const Catalog& catalog, const Store& store,
                                                     const Transfer& command) {
  const Result<const Backup*> newest = choose(catalog, store, {.id = command.id, .is_for_restore = false});
  if (!newest) return error_of(newest);
  const Backup* chain = command.id.empty() ? newest_state(catalog.backups, &Backup::is_base) : nullptr;
  std::vector<const Backup*> out;
  for (const Backup& backup : catalog.backups) {
    if (&backup != *newest && (&backup == chain || (command.all && backup.has_manifest))) out.push_back(&backup);
  }
  out.push_back(*newest);
  return out;
}

// For the result file, which has no lists and must fit a termination message of Kubernetes.
std::string first_ids_of(const OrderedJson& ids) {
  constexpr size_t kLongest = 1400;
  std::string text;
  for (const OrderedJson& id : ids) {
    if (text.size() < kLongest) text += (text.empty() ? "" : " ") + id.get<std::string>();
  }
  return text;
}

}  // namespace

Result<TransferResult> do_prune(const Transfer& command, TransferParts& parts, const Run& run) {
  PruneOrder order = prune_order_of(command, command.cluster_id);
  order.id = command.id;
  const Result<Pruned> pruned = prune(*parts.store, order, wall_now(), run);
  if (!pruned) return error_of(pruned);
  TransferResult out;
  add_pruned(out, *pruned, *parts.store, command.dry_run);
  add_left_out(out, *pruned);
  if (out.lines.empty()) out.lines.emplace_back("nothing is to be removed");
  return out;
}

Result<TransferResult> do_backup(const Transfer& command, TransferParts& parts, const Run& run) {
  Store& store = *parts.store;
  const Result<Backup> backup = back_up(*parts.cluster, store, backup_order_of(command, parts), run);
  if (!backup) return error_of(backup);
  if (command.cluster.uri.empty()) {
    const Result<local::StateDir> state = find_state(command.where);
    const Status noted = state ? note_backup(*state, backup->id(), backup->time) : error_of(state);
    if (!noted) run.progress.say("`guccho status` will not show this backup: " + noted.error().text);
  }
  TransferResult out{{fmt::format("{}: {}", store.path_of(backup->id()), contents_of(*backup->manifest))},
                     summary_of(*backup)};
  const bool is_surely_own = command.cluster_id.empty() || command.cluster_id == backup->cluster;
  if ((command.keep == 0 && command.keep_seconds == 0) || !is_surely_own) return out;
  const Result<Pruned> pruned = prune(store, prune_order_of(command, backup->cluster), wall_now(), run);
  if (!pruned)
    return fail(fmt::format("the backup '{}' is stored, but pruning failed: {}", backup->id(), pruned.error().text));
  add_pruned(out, *pruned, store, false);
  out.json["removedIds"] = first_ids_of(out.json["removed"]);
  out.json["heldIds"] = first_ids_of(out.json.value("held", OrderedJson::array()));
  return out;
}

Result<TransferResult> do_archive(const Transfer& command, TransferParts& parts, const Run& run) {
  const ArchiveOrder order{backup_order_of(command, parts), prune_order_of(command, "").retention,
                           std::chrono::seconds(command.base_every_seconds), Millis(command.hold_millis)};
  const Result<Archived> done = keep_archive(*parts.cluster, *parts.store, order, run, parts.store_stop);
  if (!done) return error_of(done);
  if (done->was_standby) {
    return TransferResult{{parts.store->path_of(done->id) + ": another archiver writes this chain"},
                          {{"id", done->id}, {"standby", true}}};
  }
  return TransferResult{
      {fmt::format("{}: the last checkpoint is of {}", parts.store->path_of(done->id), time_text(done->checkpoint))},
      {{"id", done->id}, {"checkpoint", time_text(done->checkpoint)}}};
}

Result<TransferResult> do_list(const Transfer& command, TransferParts& parts, const Run& run) {
  const Result<Catalog> catalog = read_catalog_with_chains(*parts.store);
  if (!catalog) return error_of(catalog);
  if (run.stop.stop_requested()) return fail(std::string(kStopped));
  const std::string none = parts.store->path_of("") + " has no backup";
  if (!command.id.empty()) {
    const Backup* backup = find_backup(*catalog, command.id);
    if (backup == nullptr) return TransferResult{{fmt::format("{} '{}'", none, command.id)}, {{"found", false}}};
    if (backup->is_unreadable) return fail(backup->problem);
    TransferResult out{{list_line_of(*backup)}, list_entry_of(*backup)};
    out.json["found"] = true;
    add_chain_lines(out, *backup, windows_of({backup, 1}));
    return out;
  }
  TransferResult out{.json = {{"backups", OrderedJson::array()}}};
  const ClusterWindows windows = windows_of(catalog->backups);
  for (const Backup& backup : catalog->backups) {
    out.json["backups"].push_back(list_entry_of(backup));
    out.lines.push_back(list_line_of(backup));
    add_chain_lines(out, backup, windows);
  }
  if (out.lines.empty()) out.lines.push_back(none);
  return out;
}

Result<TransferResult> do_verify(const Transfer& command, TransferParts& parts, const Run& run) {
  Store& store = *parts.store;
  const Result<Catalog> catalog = read_catalog_with_chains(store);
  const auto chosen = catalog ? backups_to_verify(*catalog, store, command) : error_of(catalog);
  if (!chosen) return error_of(chosen);
  TransferResult out{.json = summary_of(*chosen->back())};
  std::vector<std::string> damage;
  for (const Backup* backup : *chosen) {
    Status good = verify(store, *backup, run, parts.identity);
    if (good) good = verify_chain(store, *backup, parts.identity, run);
    if (run.stop.stop_requested()) return fail(std::string(kStopped));
    if (!good) {
      damage.push_back(good.error().text);
      continue;
    }
    if (!parts.identity.can_unpack(backup->manifest->packing))
      run.progress.say("only the checksums were compared. --identity also shows that a key decrypts the files");
    out.lines.push_back(fmt::format("{} is good: {}", store.path_of(backup->folder), contents_of(*backup->manifest)));
    out.json["verified"].push_back(backup->id());
    add_chain_lines(out, *backup, windows_of({backup, 1}));
  }
  if (!damage.empty()) {
    for (const std::string& line : out.lines) run.progress.say(line);
    return fail(fmt::format("{}", fmt::join(damage, "; ")));
  }
  const auto others = std::ranges::count(catalog->backups, true, &Backup::has_manifest) - std::ssize(*chosen);
  if (others <= 0 || !command.id.empty()) return out;
  out.json["notVerified"] = others;
  out.lines.push_back(fmt::format("{} other backup(s) were not read. --all reads them too", others));
  return out;
}

}  // namespace guccho::ops::app
