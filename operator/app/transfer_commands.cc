// backup, restore, import, compare and takeover: each opens its parts, does its work, and words its result.
#include <fmt/format.h>

#include <csignal>

#include "operator/app/run.h"
#include "operator/app/transfer_screen.h"
#include "operator/app/transfer_servers.h"
#include "operator/transfer/backups/backup.h"
#include "operator/transfer/backups/restore.h"
#include "operator/transfer/import/compare.h"
#include "operator/transfer/import/import.h"

namespace guccho::ops::app {
namespace {

using namespace transfer;
using OrderedJson = nlohmann::ordered_json;

// SIGINT and SIGTERM end a transfer in order. Make this before any thread.
class StopSignals {
 public:
  StopSignals() {
    ::signal(SIGPIPE, SIG_IGN);
    ::sigemptyset(&signals_);
    ::sigaddset(&signals_, SIGINT);
    ::sigaddset(&signals_, SIGTERM);
    ::pthread_sigmask(SIG_BLOCK, &signals_, nullptr);
    thread_ = std::jthread([this](const std::stop_token& done) {
      const timespec turn{.tv_sec = 0, .tv_nsec = 20'000'000};
      while (!done.stop_requested()) {
        if (::sigtimedwait(&signals_, nullptr, &turn) > 0) source_.request_stop();
      }
    });
  }
  std::stop_token token() const { return source_.get_token(); }

 private:
  sigset_t signals_{};
  std::stop_source source_;
  std::jthread thread_;
};

struct TransferParts {
  std::unique_ptr<Store> store;
  std::unique_ptr<Cluster> cluster;
  std::unique_ptr<Cluster> source;
};

Result<TransferParts> parts_of(const Transfer& command, const std::stop_token& stop) {
  using enum Transfer::Verb;
  for (const std::string& name : {command.id, command.series}) {
    if (!name.empty() && !is_plain_name(name))
      return fail(fmt::format("'{}' is no name: use letters, digits, '-', '_' and '.'", name));
  }
  TransferParts out;
  if (command.verb != kImport && command.verb != kCompare && command.verb != kTakeover) {
    auto store = open_store(command.place, {command.s3_endpoint, command.s3_region, command.s3_authorities}, stop);
    if (!store) return error_of(store);
    out.store = std::move(*store);
  }
  if (command.verb == kList || command.verb == kVerify || command.verb == kPrune) return out;
  const Result<Server> cluster = cluster_of(command);
  if (!cluster) return error_of(cluster);
  out.cluster = std::make_unique<Cluster>(*cluster);
  if (command.verb != kImport && command.verb != kCompare) return out;
  const Result<Server> source = source_of(command);
  if (!source) return error_of(source);
  out.source = std::make_unique<Cluster>(*source);
  return out;
}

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

Result<TransferResult> do_list(Store& store) {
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

Result<TransferResult> do_verify(Store& store, const std::string& id, const Run& run) {
  const Result<Catalog> catalog = read_catalog(store);
  const Result<const Backup*> backup = catalog ? choose(*catalog, store, id) : error_of(catalog);
  if (const Status good = backup ? verify(store, **backup, run) : error_of(backup); !good) return error_of(good);
  const Manifest manifest = (*backup)->manifest.value_or(Manifest());
  return TransferResult{{fmt::format("{} is good: {}", store.path_of((*backup)->folder), contents_of(manifest))},
                        summary_of(manifest)};
}

Result<TransferResult> do_restore(const Transfer& command, TransferParts& parts, const Run& run) {
  const Result<Restored> done =
      restore(*parts.store, *parts.cluster, {command.id, command.replace, command.if_empty, command.missing_ok}, run);
  if (!done) return error_of(done);
  if (done->outcome == Restored::Outcome::kHadKeys) {
    return TransferResult{{"nothing was restored: the cluster has keys"},
                          {{"outcome", "HadKeys"}, {"keys", done->keys}}};
  }
  if (done->outcome == Restored::Outcome::kNoBackup) {
    return TransferResult{{fmt::format("nothing was restored: {} is empty", command.place)}, {{"outcome", "NoBackup"}}};
  }
  return TransferResult{{fmt::format("restored {} keys from {}", done->keys,
                                     done->id.empty() ? command.place : "the backup " + done->id)},
                        {{"outcome", "Restored"}, {"id", done->id}, {"keys", done->keys}}};
}

Result<TransferResult> do_import(const Transfer& command, TransferParts& parts, const Run& run) {
  const Result<Imported> done = import_keys(*parts.source, *parts.cluster, command.replace, run);
  if (!done) return error_of(done);
  TransferResult out{{fmt::format("the import has ended with {} keys", done->keys)},
                     {{"keys", done->keys}, {"byScan", done->by_scan}}};
  if (!done->by_scan) return out;
  out.lines.emplace_back(
      "The copy is of no single moment: writes and deletions since it began may be missing, and no later ones follow.");
  out.lines.emplace_back("`guccho compare` finds such keys. `guccho takeover` opens the cluster to writes.");
  return out;
}

Result<TransferResult> do_compare(TransferParts& parts, const Run& run) {
  const Result<Compared> done = compare(*parts.source, *parts.cluster, run);
  if (!done) return error_of(done);
  TransferResult out{.json = {{"keys", done->keys},
                              {"different", done->different},
                              {"librariesDiffer", done->libraries_differ},
                              {"examples", OrderedJson::array()}},
                     .is_good = done->different == 0 && !done->libraries_differ};
  for (const Difference& each : done->examples) {
    out.lines.push_back(fmt::format("{}: {} in database {}", each.kind, quoted_key(each.key), each.db.value));
    out.json["examples"].push_back({{"kind", each.kind}, {"database", each.db.value}, {"key", quoted_key(each.key)}});
  }
  if (done->libraries_differ) out.lines.emplace_back("the function libraries differ");
  out.lines.push_back(fmt::format("{} of {} keys differ", done->different, done->keys));
  return out;
}

Result<TransferResult> do_takeover(const Transfer& command, TransferParts& parts, const Run& run) {
  const Result<TakenOver> done =
      take_over(*parts.cluster, {command.force, command.or_force, command.accept_partial}, run);
  if (!done) return error_of(done);
  const std::string line = !done->was_marked
                               ? "no import or restore has marked the cluster"
                               : fmt::format("the cluster takes writes, and has {} keys{}", done->keys,
                                             done->is_complete ? "" : ". It may lack writes of its source");
  return TransferResult{{line},
                        {{"wasMarked", done->was_marked}, {"complete", done->is_complete}, {"keys", done->keys}}};
}

Result<TransferResult> carry_out(const Transfer& command, TransferParts& parts, const Run& run) {
  // A wrong address is told at once. Only a cluster that has answered is waited for.
  for (Cluster* cluster : {parts.cluster.get(), parts.source.get()}) {
    const Status answers = cluster != nullptr ? status_of(cluster->topology(run.stop)) : Status();
    if (!answers) return error_of(answers);
  }
  switch (command.verb) {
    using enum Transfer::Verb;
    case kBackup:
      return do_backup(command, parts, run);
    case kList:
      return do_list(*parts.store);
    case kVerify:
      return do_verify(*parts.store, command.id, run);
    case kPrune:
      return do_prune(*parts.store, {command.keep, command.series, command.id}, run);
    case kRestore:
      return do_restore(command, parts, run);
    case kImport:
      return do_import(command, parts, run);
    case kCompare:
      return do_compare(parts, run);
    case kTakeover:
      break;
  }
  return do_takeover(command, parts, run);
}

}  // namespace

int run(const Transfer& command) {
  const StopSignals signals;
  TransferScreen screen(command.json, command.result_file);
  Result<TransferParts> parts = parts_of(command, signals.token());
  if (!parts) return screen.end(parts.error().text, kBadUsage);
  const Result<TransferResult> result =
      carry_out(command, *parts, {signals.token(), screen.progress(), std::chrono::seconds(command.wait_seconds)});
  return result ? screen.end(*result) : screen.end(result.error().text, kFailed);
}

}  // namespace guccho::ops::app
