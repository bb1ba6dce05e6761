// Comparing the nodes, the losses and the keys of manifests.
#include "operator/transfer/backups/lineage.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <ranges>

#include "operator/transfer/store/digest.h"

namespace guccho::transfer {
namespace {

constexpr size_t kMostInheritedLosses = 1000;
// The few keys of a smaller shard halve by chance.
constexpr uint64_t kLeastKeysOfShard = 100;

// 0 unless most nodes of the backup are among `nodes`: a single node may have moved to another cluster.
size_t shared_nodes(const Manifest& manifest, const NodeIds& nodes) {
  const size_t shared = count_shared(manifest.nodes, nodes);
  return 2 * shared > manifest.nodes.size() ? shared : 0;
}

// 0: the backup is of another cluster. A root alone proves nothing, since a clone from the data files has it too.
size_t likeness(const Backup& backup, const ClusterIdentity& cluster) {
  const ClusterIdentity own = backup.manifest->identity();
  const size_t nodes = count_shared(own.nodes, cluster.nodes);
  const bool has_most_nodes = shared_nodes(*backup.manifest, cluster.nodes) != 0;
  const auto is_most = [](size_t part, size_t whole) { return 2 * part > whole; };
  const bool has_scaled = nodes != 0 && is_most(count_shared(own.roots, cluster.roots), cluster.roots.size());
  TimelineNames timelines = own.timelines;
  if (backup.chain)
    std::ranges::copy(std::views::keys(backup.chain->place.offsets), std::inserter(timelines, timelines.end()));
  const bool continues_logs = is_most(count_shared(timelines, cluster.timelines), cluster.timelines.size());
  return has_most_nodes || has_scaled || continues_logs ? nodes + 1 : 0;
}

LogPlace last_place_of(const Backup& backup) {
  return backup.chain ? backup.chain->place : log_place_of(*backup.manifest);
}

// Two programs that make a cluster's first backups at the same time arrive at the same ID.
std::string new_cluster_id(const NodeIds& nodes) {
  Sha256 digest;
  for (const std::string& node : nodes) digest.add(node);
  return digest.finish().substr(0, 12);
}

// The operator ends the name of a series with the beginning of its cluster's UID.
bool is_series_of(const std::string& series, const std::string& cluster) {
  constexpr size_t kUidLength = 36;
  return cluster.size() == kUidLength && series.ends_with("-" + cluster.substr(0, 8));
}

bool knows_loss(const Manifest& manifest, const std::string& loss) {
  return std::ranges::find(manifest.losses, loss) != manifest.losses.end();
}

// Empty: `after` can replace `before`.
std::string loss_between(const Backup& backup, const Manifest& after) {
  const Manifest& before = *backup.manifest;
  const uint64_t keys = backup.keys_at_stake();
  if (keys == 0) return "";
  if (is_sharp_fall(keys, after.keys())) {
    return fmt::format("the keys fell from {} to {} after it", keys, after.keys());
  }
  if (are_strangers(before, after)) return "other nodes with other data have used its cluster's ID since";
  for (const BackupFile& shard : before.files) {
    const auto same = std::ranges::find(after.files, shard.slots, &BackupFile::slots);
    if (same != after.files.end() && shard.keys >= kLeastKeysOfShard && is_sharp_fall(shard.keys, same->keys)) {
      return fmt::format("the keys of one shard fell from {} to {} after it", shard.keys, same->keys);
    }
  }
  const bool knows_all =
      std::ranges::all_of(after.losses, [&](const std::string& loss) { return knows_loss(before, loss); });
  return knows_all ? "" : "the cluster lost data after it";
}

// A damaged backup can show a loss, but it replaces nothing. So the search goes on to the next whole one of the series.
std::string hold_of(const Backup& backup, std::span<const Backup> later) {
  for (const Backup& next : later) {
    if (next.cluster != backup.cluster) continue;
    const bool is_same_series = next.manifest->series == backup.manifest->series;
    // A backup from the middle of a chain says nothing about the keys at the chain's end.
    if (!is_same_series && (next.manifest->previous != backup.id() || outlasts(backup, next))) continue;
    if (is_same_series && !next.is_whole() && !next.hold.empty()) return "the held backup after it is damaged";
    if (is_same_series && !backup.chain_problem.empty()) return "the end of its chain cannot be read";
    std::string loss = loss_between(backup, *next.manifest);
    if (!loss.empty() || (is_same_series && next.is_whole())) return loss;
  }
  return "";
}

}  // namespace

bool is_sharp_fall(uint64_t before, uint64_t after) {
  return after < before - before / 2;
}

bool are_strangers(const Manifest& one, const Manifest& other) {
  const ClusterIdentity first = one.identity();
  const ClusterIdentity second = other.identity();
  return !first.roots.empty() && !second.roots.empty() && count_shared(first.roots, second.roots) == 0 &&
         count_shared(first.nodes, second.nodes) == 0;
}

bool has_later_writes(const Backup& earlier, const Backup& later) {
  return std::is_gt(order_in_log(last_place_of(earlier), last_place_of(later)));
}

bool outlasts(const Backup& earlier, const Backup& later) {
  const std::partial_ordering order = order_in_log(last_place_of(earlier), last_place_of(later));
  if (std::is_lt(order) || std::is_gt(order)) return std::is_gt(order);
  if (!earlier.chain) return false;
  const UnixMillis later_end = later.chain ? later.chain->coverage.newest : later.time;
  // Only the times are left if both have the same data, or if files of 0.3.0 do not show how their logs are related.
  const bool lacks_history = earlier.manifest->identity().roots.empty() && !later.chain;
  return (std::is_eq(order) || lacks_history || later.manifest->identity().timelines.empty()) &&
         earlier.chain->coverage.newest > later_end;
}

const Backup* newest_state(std::span<const Backup> backups, const std::function<bool(const Backup&)>& counts) {
  const Backup* newest = nullptr;
  for (const Backup& backup : backups) {
    if (backup.manifest && counts(backup) && (newest == nullptr || !outlasts(*newest, backup))) newest = &backup;
  }
  return newest;
}

std::string cluster_id_of(std::span<const Backup> backups, const ClusterIdentity& cluster) {
  std::string id;
  size_t most = 0;
  std::set<std::string> seen;
  for (const Backup& backup : std::views::reverse(backups)) {
    // Only a cluster's newest backup counts, since the nodes of older ones may have left it.
    if (!backup.manifest || !seen.insert(backup.cluster).second) continue;
    if (const size_t alike = likeness(backup, cluster); alike > most) {
      most = alike;
      id = backup.cluster;
    }
  }
  return id;
}

void link_to_predecessors(Manifest& manifest, std::span<const Backup> backups) {
  if (manifest.cluster.empty()) manifest.cluster = cluster_id_of(backups, manifest.identity());
  if (manifest.cluster.empty()) manifest.cluster = new_cluster_id(manifest.nodes);
  manifest.sequence = manifest.time.time_since_epoch().count();
  const Backup* previous = nullptr;
  for (const Backup& backup : backups) {
    if (backup.manifest) manifest.sequence = std::max(manifest.sequence, backup.manifest->sequence + 1);
    if (backup.cluster == manifest.cluster && backup.is_whole()) previous = &backup;
  }
  if (previous == nullptr) return;
  manifest.previous = previous->id();
  manifest.is_cluster_named |= previous->manifest->is_cluster_named;
  // Only primaries report their losses, so an old loss would look new after a failover.
  for (const std::string& loss : previous->manifest->losses) {
    if (manifest.losses.size() < kMostInheritedLosses && !knows_loss(manifest, loss)) manifest.losses.push_back(loss);
  }
}

void assign_clusters(std::span<Backup> backups) {
  std::map<std::string, NodeIds> clusters;
  const auto assign = [&](Backup& backup, const std::string& cluster) {
    backup.cluster = cluster;
    clusters[cluster].insert(backup.manifest->nodes.begin(), backup.manifest->nodes.end());
  };
  for (Backup& backup : backups) {
    if (backup.manifest && !backup.manifest->cluster.empty()) assign(backup, backup.manifest->cluster);
  }
  for (Backup& backup : std::views::reverse(backups)) {
    if (!backup.manifest || !backup.manifest->cluster.empty()) continue;
    const Manifest& old = *backup.manifest;
    const auto own = std::ranges::find_if(clusters, [&](const auto& cluster) {
      return is_series_of(old.series, cluster.first) || shared_nodes(old, cluster.second) != 0;
    });
    assign(backup, own != clusters.end() ? own->first : new_cluster_id(old.nodes));
  }
}

void assign_holds(std::span<Backup> backups) {
  for (size_t i = backups.size(); i-- > 0;) {
    Backup& backup = backups[i];
    backup.hold = backup.manifest ? hold_of(backup, backups.subspan(i + 1)) : "";
    if (backup.hold.empty() && backup.find(kHoldName) != nullptr) {
      backup.hold = fmt::format("its folder has the file '{}'", kHoldName);
    }
  }
}

}  // namespace guccho::transfer
