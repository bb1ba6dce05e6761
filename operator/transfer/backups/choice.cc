// Which backup a restore takes when the user names none. Pure.
#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "operator/transfer/backups/lineage.h"

namespace guccho::transfer {
namespace {

// By cluster. The pointers lead into the catalog, so a greater one is a newer backup.
using NewestBackups = std::map<std::string, const Backup*>;

// A cluster that was made anew has a new ID, and all its backups follow those of the earlier clusters. Nothing shows
// that of clusters without a given ID. Backups of 0.2.0 may seem to be of several clusters when they are of one.
bool succeeds_all_others(const Backup& newest, const Catalog& catalog) {
  bool has_begun = false;
  for (const Backup& backup : catalog.backups) {
    has_begun |= backup.cluster == newest.cluster;
    if (!backup.manifest || backup.cluster == newest.cluster) continue;
    const bool is_old = backup.manifest->cluster.empty();
    if (is_old && (newest.manifest->cluster.empty() || newest.manifest->is_cluster_named)) continue;
    if (has_begun || !backup.manifest->is_cluster_named || !newest.manifest->is_cluster_named) return false;
  }
  return true;
}

// An archive shows when its cluster ended, so it needs no given IDs for that.
bool follows_all_other_chains(const Backup& chosen, const Catalog& catalog) {
  const UnixMillis began = std::ranges::find(catalog.backups, chosen.cluster, &Backup::cluster)->time;
  return std::ranges::all_of(catalog.backups, [&](const Backup& other) {
    return !other.manifest || other.cluster == chosen.cluster || (other.chain && other.chain->coverage.newest < began);
  });
}

Result<const Backup*> choose_cluster(const Catalog& catalog, const NewestBackups& clusters, const Wish& wish) {
  const Backup* newest = std::ranges::max_element(clusters, {}, &NewestBackups::value_type::second)->second;
  if (!wish.cluster.empty()) {
    if (clusters.contains(wish.cluster)) return clusters.at(wish.cluster);
    return fail(fmt::format("it has no backup of the cluster '{}'", wish.cluster));
  }
  const auto own = clusters.find(cluster_id_of(catalog.backups, wish.target));
  // A newer backup of 0.2.0 may be the target's too, made by nodes that were replaced since.
  if (own != clusters.end() && (own->second == newest || !newest->manifest->cluster.empty())) return own->second;
  if (own == clusters.end() && succeeds_all_others(*newest, catalog)) return newest;
  std::string list;
  for (const auto& [cluster, backup] : clusters) {
    list += fmt::format("{}{} (newest: '{}', {} keys)", list.empty() ? "" : ", ", cluster, backup->id(),
                        backup->manifest->keys());
  }
  return fail(fmt::format("it has backups of several clusters, so name one with --cluster-id{}: {:.1500}",
                          wish.follows_log ? "" : ", or one backup with --id", list));
}

// A person has given the keys of `fuller` up, and the chosen cluster has had no further loss.
bool was_rolled_back(const Backup& fuller, const Backup& chosen, uint64_t keys, const Catalog& catalog) {
  return std::ranges::any_of(fuller.rollbacks, [&](const Rollback& rollback) {
    const auto is_of_those_nodes = [&](const Backup& backup) {
      return backup.cluster == chosen.cluster && count_shared(backup.manifest->nodes, rollback.nodes) != 0;
    };
    return (rollback.cluster == chosen.cluster || std::ranges::any_of(catalog.backups, is_of_those_nodes)) &&
           !is_sharp_fall(rollback.keys, keys) && !is_sharp_fall(fuller.keys_at_stake(), rollback.keys_given_up);
  });
}

// The backup from before a loss, if the chosen one still shows that loss.
const Backup* far_fuller_than(const Backup& chosen, uint64_t keys, const Catalog& catalog,
                              const NewestBackups& clusters, bool minds_predecessor) {
  const Backup* fuller = nullptr;
  for (const Backup& backup : catalog.backups) {
    if (&backup == &chosen || !backup.is_whole() || !is_sharp_fall(backup.keys_at_stake(), keys)) continue;
    if (was_rolled_back(backup, chosen, keys, catalog)) continue;
    const bool is_last_of_other = backup.cluster != chosen.cluster && clusters.at(backup.cluster) == &backup;
    if ((backup.cluster == chosen.cluster || minds_predecessor) && (!backup.hold.empty() || is_last_of_other)) {
      if (fuller == nullptr || !outlasts(*fuller, backup)) fuller = &backup;
    }
  }
  return fuller;
}

// Without its manifest, only the store's clock tells whether a backup is newer than the chosen one.
const Backup* newer_without_manifest(const Catalog& catalog, const Backup* chosen) {
  const auto found = std::ranges::find_if(catalog.backups, [&](const Backup& backup) {
    return backup.has_manifest && !backup.manifest &&
           (chosen == nullptr || backup.find(kManifestName)->modified >= chosen->find(kManifestName)->modified);
  });
  return found != catalog.backups.end() ? &*found : nullptr;
}

}  // namespace

Result<const Backup*> choose(const Catalog& catalog, const Store& store, const Wish& wish) {
  const std::string place = store.path_of("");
  if (!wish.id.empty()) {
    const Backup* named = find_backup(catalog, wish.id);
    if (named == nullptr) return fail(fmt::format("{} has no backup '{}'", place, wish.id));
    if (wish.cluster.empty() || !named->manifest || named->cluster == wish.cluster) return named;
    return fail(fmt::format("{}: the backup '{}' is of the cluster {}", place, wish.id, named->cluster));
  }
  NewestBackups clusters;
  const Backup* newest = nullptr;
  for (const Backup& backup : catalog.backups) {
    if (backup.manifest) newest = clusters[backup.cluster] = &backup;
  }
  Result<const Backup*> chosen =
      newest != nullptr && wish.is_for_restore ? choose_cluster(catalog, clusters, wish) : newest;
  if (!chosen) return fail(fmt::format("{}: {}", place, chosen.error().text));
  if (const Backup* damaged = newer_without_manifest(catalog, *chosen)) return damaged;
  if (newest == nullptr)
    return fail(fmt::format("{} has no {}backup", place, catalog.backups.empty() ? "" : "finished "));
  if (wish.follows_log) {
    chosen = newest_state(catalog.backups,
                          [cluster = (*chosen)->cluster](const Backup& each) { return each.cluster == cluster; });
  }
  const Backup& backup = **chosen;
  const uint64_t keys = wish.follows_log && backup.chain ? backup.chain->coverage.keys : backup.manifest->keys();
  const Backup* fuller = far_fuller_than(
      backup, keys, catalog, clusters,
      wish.cluster.empty() && (succeeds_all_others(backup, catalog) || follows_all_other_chains(backup, catalog)));
  if (fuller == nullptr || !wish.is_for_restore) return chosen;
  return fail(
      fmt::format("{}: the newest {}, '{}', has {} keys, and the earlier '{}' has {}. Name {}", place,
                  wish.follows_log ? "state" : "backup", backup.id(), keys, fuller->id(), fuller->keys_at_stake(),
                  fuller->chain ? "a time with --at, or the end of either with --at latest --id ID" : "one with --id"));
}

}  // namespace guccho::transfer
