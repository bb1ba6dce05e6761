// Receiving and storing the snapshots.
#include "operator/transfer/backups/backup.h"

#include <fmt/format.h>

#include "node/base/clock.h"
#include "node/base/random.h"
#include "operator/transfer/backups/cut.h"
#include "operator/transfer/backups/lineage.h"
#include "operator/transfer/keys/sync.h"
#include "operator/transfer/store/digest.h"

namespace guccho::transfer {
namespace {

// Each upload holds a part in memory.
constexpr size_t kUploadsAtOnce = 4;

// The snapshot is parsed as it comes, so that the manifest vouches only for a file that can be read.
Status receive(ShardCut& cut, const Packing& packing, NewFile& file, BackupFile& entry, Attempt& attempt) {
  Census census(cut.shard.slots);
  RdbInput rdb(cut.stream.name(), census);
  Sha256 digest;
  const auto give = [&](const TakeBytes& next) {
    return read_snapshot(cut.stream, [&](std::string_view bytes) {
      const Status parsed = rdb.feed(bytes);
      attempt.progress().add(census.keys() - std::exchange(entry.keys, census.keys()));
      return parsed ? next(bytes) : parsed;
    });
  };
  const Status read = pack(packing, give, [&](std::string_view bytes) {
    digest.add(bytes);
    entry.bytes += bytes.size();
    return attempt.give_up_unless(file.write(bytes));
  });
  entry.sha256 = digest.finish();
  return read ? rdb.finish() : read;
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
  if (stored)
    return attempt.give_up_unless(
        write_whole_file(store, fmt::format("{}/{}", manifest.id, kManifestName), print_manifest(manifest)));
  for (const BackupFile& file : manifest.files) {
    if (!store.remove(fmt::format("{}/{}", manifest.id, file.name))) break;
  }
  return stored;
}

Status try_backup(Cluster& cluster, Store& store, const Catalog& catalog, const BackupOrder& order, CutPlan& plan,
                  Manifest manifest, Attempt& attempt) {
  Result<Cut> cut = cut_all_shards(cluster, plan, attempt);
  if (!cut) return error_of(cut);
  if (const std::string stranger = cluster.stranger().text; !stranger.empty()) attempt.progress().say(stranger);
  manifest.time = cut->time;
  manifest.nodes = cut->topology.node_ids();
  for (const ShardCut& each : cut->shards) {
    const int64_t loss = each.shard.number("loss");
    if (loss != 0) manifest.losses.push_back(fmt::format("{:.8}-{}", each.shard.primary.id, loss));
  }
  attempt.progress().begin("reading", Progress::Unit::kKeys, 0);
  const auto run = static_cast<uint32_t>(random_seed());
  std::vector<std::unique_ptr<NewFile>> files;
  for (const ShardCut& each : cut->shards) {
    manifest.files.push_back({.name = shard_file_name(files.size(), run) + manifest.packing.suffix(),
                              .slots = each.shard.slots,
                              .node = each.node,
                              .history = each.position.history,
                              .offset = each.position.offset,
                              .root = std::string(info_field(each.shard.description, "root")),
                              .timelines = each.shard.timelines()});
    Result<std::unique_ptr<NewFile>> file = store.create(fmt::format("{}/{}", manifest.id, manifest.files.back().name));
    if (!file) return attempt.give_up(file.error().text);
    files.push_back(std::move(*file));
    attempt.progress().expect_more(each.shard.keys);
  }
  link_to_predecessors(manifest, catalog.backups);
  if (order.on_cut) order.on_cut(manifest);
  const Status received = attempt.run_at_once(files.size(), [&](size_t i) {
    return receive(cut->shards[i], manifest.packing, *files[i], manifest.files[i], attempt);
  });
  cut->shards.clear();
  return received ? store_files(store, manifest, files, attempt) : received;
}

// Another cluster's backup with this ID must not pass for ours.
Status check_owner(const Backup& backup, const Catalog& catalog, Cluster& cluster, std::string own, const Run& run) {
  if (own.empty()) {
    const Result<ClusterIdentity> identity = ask_identity(cluster, run.stop);
    if (!identity) return error_of(identity);
    own = cluster_id_of(catalog.backups, *identity);
  } else if (backup.manifest->cluster.empty()) {
    return {};  // 0.2.0 made it, and had no ID to compare
  }
  if (own == backup.cluster) return {};
  return fail(
      fmt::format("another cluster, {}, has a backup '{}' there. Choose another ID", backup.cluster, backup.id()));
}

Result<Backup> read_back(Store& store, const std::string& id, const Run& run) {
  const Result<Catalog> catalog = read_catalog(store);
  const Result<const Backup*> stored = catalog ? choose(*catalog, store, {.id = id}) : error_of(catalog);
  const Status whole = stored ? status_of(inputs_of(**stored, store)) : error_of(stored);
  if (!whole) return fail("the store does not confirm the backup: " + whole.error().text);
  const Backup& backup = **stored;
  const auto others = std::ranges::count_if(catalog->backups, [&](const Backup& other) {
    return other.manifest && other.manifest->series == backup.manifest->series && other.cluster != backup.cluster;
  });
  if (others != 0) {
    run.progress.say(
        fmt::format("the series has {} backup(s) of other clusters, which this cluster does not prune", others));
  }
  return backup;
}

}  // namespace

Result<Backup> back_up(Cluster& cluster, Store& store, const BackupOrder& order, const Run& run) {
  std::string id = order.id;
  if (id.empty()) {
    id = time_text(wall_now());
    std::erase_if(id, [](char c) { return c == '-' || c == ':'; });
  }
  // A store that does not answer is found out before a write waits.
  const Result<Catalog> catalog = read_catalog(store);
  if (!catalog) return error_of(catalog);
  if (const Backup* same = find_backup(*catalog, id); same != nullptr && same->has_manifest) {
    if (!same->is_whole()) return error_of(inputs_of(*same, store));
    if (const Status own = check_owner(*same, *catalog, cluster, order.cluster, run); !own) return error_of(own);
    run.progress.say(fmt::format("the backup '{}' is there already", id));
    return *same;
  }
  Manifest manifest{.id = id,
                    .series = order.series,
                    .cluster = order.cluster.empty() ? order.known_cluster : order.cluster,
                    .is_cluster_named = !order.cluster.empty(),
                    .packing = order.packing,
                    .is_base = order.on_cut != nullptr};
  if (!order.loss.empty()) manifest.losses.push_back(order.loss);
  CutPlan plan;
  const Status made = repeat(
      run, [&](Attempt& attempt) { return try_backup(cluster, store, *catalog, order, plan, manifest, attempt); });
  if (!made) return error_of(made);
  return read_back(store, id, run);
}

}  // namespace guccho::transfer
