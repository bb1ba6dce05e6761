// Receiving and storing the snapshots.
#include "operator/transfer/backups/backup.h"

#include <fmt/format.h>

#include "node/base/clock.h"
#include "node/base/random.h"
#include "operator/transfer/backups/cut.h"
#include "operator/transfer/keys/sync.h"
#include "operator/transfer/store/digest.h"

namespace guccho::transfer {
namespace {

// Each upload holds a part in memory.
constexpr size_t kUploadsAtOnce = 4;

// The snapshot is parsed as it comes, so that the manifest vouches only for a file that can be read.
Status receive(ShardCut& cut, NewFile& file, BackupFile& entry, Attempt& attempt) {
  Census census(cut.shard.slots);
  RdbInput rdb(cut.stream.name(), census);
  Sha256 digest;
  const Status read = read_snapshot(cut.stream, [&](std::string_view bytes) {
    digest.add(bytes);
    entry.bytes += bytes.size();
    const Status parsed = rdb.feed(bytes);
    attempt.progress().add(census.keys() - std::exchange(entry.keys, census.keys()));
    return parsed ? attempt.give_up_unless(file.write(bytes)) : parsed;
  });
  entry.sha256 = digest.finish();
  return read ? rdb.finish() : read;
}

Status write_manifest(Store& store, const Manifest& manifest) {
  const Result<std::unique_ptr<NewFile>> file = store.create(fmt::format("{}/{}", manifest.id, kManifestName));
  const Status written = file ? (*file)->write(print_manifest(manifest)) : error_of(file);
  return written ? (*file)->finish([](uint64_t) {}) : written;
}

Status store_files(Store& store, const Manifest& manifest, std::vector<std::unique_ptr<NewFile>>& files,
                   Attempt& attempt) {
  attempt.progress().begin("storing", Progress::Unit::kBytes, manifest.bytes());
  Status stored = attempt.run_at_once(std::min(files.size(), kUploadsAtOnce), [&](size_t first) {
    Status status;
    for (size_t i = first; i < files.size() && status; i += kUploadsAtOnce) {
      status = attempt.give_up_unless(files[i]->finish([&](uint64_t bytes) { attempt.progress().add(bytes); }));
    }
    return status;
  });
  // After a failed write of the manifest the files stay, since it may have arrived.
  if (stored) return attempt.give_up_unless(write_manifest(store, manifest));
  for (const BackupFile& file : manifest.files) {
    if (!store.remove(fmt::format("{}/{}", manifest.id, file.name))) break;
  }
  return stored;
}

Status try_backup(Cluster& cluster, Store& store, CutPlan& plan, Manifest& manifest, Attempt& attempt) {
  Result<Cut> cut = cut_all_shards(cluster, plan, attempt);
  if (!cut) return error_of(cut);
  manifest.time = cut->time;
  manifest.files.clear();
  attempt.progress().begin("reading", Progress::Unit::kKeys, 0);
  const auto run = static_cast<uint32_t>(random_seed());
  std::vector<std::unique_ptr<NewFile>> files;
  for (const ShardCut& each : cut->shards) {
    manifest.files.push_back(
        {.name = shard_file_name(files.size(), run), .slots = each.shard.slots, .node = each.node});
    Result<std::unique_ptr<NewFile>> file = store.create(fmt::format("{}/{}", manifest.id, manifest.files.back().name));
    if (!file) return attempt.give_up(file.error().text);
    files.push_back(std::move(*file));
    attempt.progress().expect_more(each.shard.keys);
  }
  const Status received = attempt.run_at_once(
      files.size(), [&](size_t i) { return receive(cut->shards[i], *files[i], manifest.files[i], attempt); });
  cut->shards.clear();
  return received ? store_files(store, manifest, files, attempt) : received;
}

}  // namespace

Result<Manifest> back_up(Cluster& cluster, Store& store, std::string id, const std::string& series, const Run& run) {
  if (id.empty()) {
    id = time_text(wall_now());
    std::erase_if(id, [](char c) { return c == '-' || c == ':'; });
  }
  // A store that does not answer is found out before a write waits.
  const Result<Catalog> catalog = read_catalog(store);
  if (!catalog) return error_of(catalog);
  if (const Result<const Backup*> same = choose(*catalog, store, id); same && (*same)->has_manifest) {
    const Backup& backup = **same;
    if (!backup.manifest || !backup.problem.empty()) return error_of(inputs_of(backup, store));
    run.progress.say(fmt::format("the backup '{}' is there already", id));
    return *backup.manifest;
  }
  Manifest manifest{.id = id, .series = series};
  CutPlan plan;
  const Status made =
      repeat(run, [&](Attempt& attempt) { return try_backup(cluster, store, plan, manifest, attempt); });
  if (!made) return error_of(made);
  return manifest;
}

}  // namespace guccho::transfer
