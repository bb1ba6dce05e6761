// The table of changes.
#include "tests/sim/whole/changes.h"

#include <fmt/core.h>

#include "node/base/version.h"

namespace guccho::ops {
namespace {

constexpr uint64_t kFirstMemoryLimit = uint64_t{128} << 20;
constexpr const char* kVolumeSize = "10Gi";

void scale_out(OperatedCluster& cluster) {
  cluster.edit([](RedisClusterSpec& spec) { ++spec.primaries; });
}

void scale_in(OperatedCluster& cluster) {
  cluster.edit([](RedisClusterSpec& spec) { spec.primaries = std::max(spec.primaries - 1, 1); });
}

void change_replicas(OperatedCluster& cluster) {
  cluster.edit([](RedisClusterSpec& spec) { spec.replicas_per_primary = spec.replicas_per_primary == 1 ? 2 : 1; });
}

void drop_replicas(OperatedCluster& cluster) {
  cluster.edit([](RedisClusterSpec& spec) { spec.replicas_per_primary = 0; });
}

// A running node cannot take this directive.
void roll_out(OperatedCluster& cluster) {
  cluster.edit([](RedisClusterSpec& spec) { spec.config["tcp-backlog"] += "1"; });
}

void resize(OperatedCluster& cluster) {
  const uint64_t limit = 2 * memory_limit_of(cluster.world.resource());
  cluster.edit([limit](RedisClusterSpec& spec) { spec.resources.limits.memory = std::to_string(limit); });
}

void lose_primary(OperatedCluster& cluster) {
  for (const SimNode* node : cluster.world.nodes().all()) {
    if (node->slots().empty()) continue;
    return cluster.nodes().as_fault([&] { cluster.world.lose_storage(node->place); });
  }
}

std::string_view released_version(OperatedCluster& cluster) {
  return cluster.world.nodes().released.value().version;
}

void switch_release(OperatedCluster& cluster) {
  cluster.edit([released = released_version(cluster)](RedisClusterSpec& spec) {
    spec.version = spec.version == released ? release_version() : released;
  });
}

void change_class(OperatedCluster& cluster) {
  cluster.edit([](RedisClusterSpec& spec) {
    StorageSpec& storage = spec.persistence.storage;
    storage = {.size = kVolumeSize, .storage_class = storage.storage_class == "fast" ? "slow" : "fast"};
  });
}

// The API server refuses the field for a cluster without volumes. OperatedCluster wakes the cluster again.
void hibernate(OperatedCluster& cluster) {
  if (cluster.spec().persistence.mode == PersistenceMode::kNone || !cluster.world.pods) return;
  cluster.edit([](RedisClusterSpec& spec) { spec.hibernate = true; });
}

constexpr Change kChanges[] = {
    {.name = "scale-out", .apply = scale_out, .prepare = [](Setup& setup) { --setup.primaries; }},
    {.name = "scale-in", .apply = scale_in},
    {.name = "replicas",
     .apply = change_replicas,
     .prepare = [](Setup& setup) { setup.primaries = setup.replicas = 2; }},
    {.name = "no-replicas",
     .apply = drop_replicas,
     .prepare =
         [](Setup& setup) {
           setup.primaries = 1;
           setup.replicas = 2;
         },
     .leaves_one_node = true},
    {.name = "rollout", .apply = roll_out, .prepare = [](Setup& setup) { --setup.primaries; }},
    {.name = "resize", .apply = resize, .prepare = [](Setup& setup) { setup.has_pods = true; }},
    {.name = "class",
     .apply = change_class,
     .prepare =
         [](Setup& setup) {
           setup.has_pods = true;
           --setup.primaries;
         }},
    {.name = "hibernate",
     .apply = hibernate,
     .prepare =
         [](Setup& setup) {
           setup.has_pods = true;
           if (setup.persistence == sim::Persistence::kNone) setup.persistence = sim::Persistence::kSnapshot;
         }},
    {.name = "lost-node", .apply = lose_primary},
    {.name = "upgrade", .apply = switch_release, .prepare = [](Setup& setup) { setup.is_released = true; }},
    {.name = "way-back", .apply = switch_release},
};

}  // namespace

std::span<const Change> all_changes() {
  return kChanges;
}

std::string Setup::str() const {
  constexpr const char* kModes[] = {"no files", "snapshots", "everysec", "always"};
  return fmt::format("{}x{} {}, {}, acknowledge {}{}", primaries, 1 + replicas, has_pods ? "pods" : "processes",
                     kModes[static_cast<size_t>(persistence)], acknowledges_replica ? "replica" : "primary",
                     is_released ? ", last release" : "");
}

void create_cluster(OperatedCluster& cluster, const Setup& setup) {
  using sim::Persistence;
  RedisCluster resource{.key = {"default", "c"}, .uid = "uid-1"};
  RedisClusterSpec& spec = resource.spec;
  spec.primaries = setup.primaries;
  spec.replicas_per_primary = setup.replicas;
  spec.version = setup.is_released ? released_version(cluster) : release_version();
  spec.acknowledge = setup.acknowledges_replica ? Acknowledge::kAuto : Acknowledge::kPrimary;
  spec.persistence.mode = setup.persistence == Persistence::kNone       ? PersistenceMode::kNone
                          : setup.persistence == Persistence::kSnapshot ? PersistenceMode::kSnapshot
                                                                        : PersistenceMode::kLog;
  if (setup.persistence == Persistence::kAlways) spec.config["appendfsync"] = "always";
  spec.resources.limits.memory = std::to_string(kFirstMemoryLimit);
  if (setup.persistence != Persistence::kNone)
    spec.persistence.storage = {.size = kVolumeSize, .storage_class = "slow"};
  cluster.world.put_resource(resource);
  cluster.world.sources.users.emplace();
  if (setup.has_pods) {
    cluster.world.pods = {
        .claims = setup.persistence != Persistence::kNone, .machines = {"a", "b", "c"}, .linger = Millis(1000)};
  }
  cluster.nodes().bytes_per_key = 32 << 10;
  cluster.nodes().slots_per_second = 10'000;
}

}  // namespace guccho::ops
