// The table of changes.
#include "tests/sim/whole/changes.h"

#include <fmt/core.h>

#include <algorithm>

#include "node/base/version.h"

namespace guccho::ops {
namespace {

constexpr uint64_t kFirstMemoryLimit = uint64_t{128} << 20;
constexpr const char* kVolumeSize = "10Gi";
constexpr int kReplaceAfterSeconds = 2;
constexpr Millis kTimeToTaint{6000};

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

void give_local_volumes(Setup& setup) {
  setup.has_pods = setup.has_local_volumes = true;
  setup.machines = 4;
  --setup.primaries;
}

const SimNode* first_primary(OperatedCluster& cluster) {
  const std::vector<SimNode*> all = cluster.world.nodes().all();
  const auto found = std::ranges::find_if(all, [](const SimNode* node) { return !node->slots().empty(); });
  return found == all.end() ? nullptr : *found;
}

// Empty: the cluster cannot spare one.
std::string machine_to_take(OperatedCluster& cluster) {
  const SimNode* primary = first_primary(cluster);
  if (primary == nullptr || cluster.world.pods->machines.size() <= 3) return "";
  return cluster.world.instance(primary->place).host_name;
}

void ask_for_replacement(OperatedCluster& cluster) {
  if (const SimNode* primary = first_primary(cluster)) cluster.world.ask_for_replacement(primary->place, true);
}

void withdraw_replacements(OperatedCluster& cluster) {
  for (const SimNode* node : cluster.world.nodes().all()) cluster.world.ask_for_replacement(node->place, false);
}

void drain(OperatedCluster& cluster) {
  if (const std::string machine = machine_to_take(cluster); !machine.empty()) cluster.world.drain_machine(machine);
}

// A person marks the machine as out of service once the successors have had time to sync.
void lose_machine(OperatedCluster& cluster) {
  const std::string machine = machine_to_take(cluster);
  if (machine.empty()) return;
  FakeWorld& world = cluster.world;
  cluster.nodes().as_fault([&] { world.silence_machine(machine); });
  cluster.nodes().after(kTimeToTaint, [&world, machine] {
    if (!world.pods->machines.contains(machine)) world.lose_machine(machine);
  });
}

void add_machine(OperatedCluster& cluster) {
  cluster.world.restore_machine("b");
}

// An earlier cluster has left claims just where the next change needs new ones. OperatedCluster deletes them later.
void meet_leftover_claims(OperatedCluster& cluster) {
  FakeWorld& world = cluster.world;
  const RedisClusterSpec& spec = cluster.spec();
  if (!spec.persistence.storage.size.empty()) {
    const InstanceId place{spec.primaries, 0};
    if (!world.has_place(place) && !world.claims().contains(place)) world.foreign_claims.insert(place);
    return scale_out(cluster);
  }
  if (world.resource().status.volumes.value_or(VolumeChange()).state == VolumeChange::State::kCurrent &&
      std::ranges::all_of(world.claims(), [](const auto& claim) { return claim.second.size.empty(); }))
    world.foreign_claims = {{0, 0}, {0, spec.shard_size()}};
  change_class(cluster);
  roll_out(cluster);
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
    {.name = "replace",
     .apply = ask_for_replacement,
     .prepare = give_local_volumes,
     .revert = withdraw_replacements,
     .needs_local_volumes = true},
    {.name = "drain",
     .apply = drain,
     .prepare = give_local_volumes,
     .revert = restore_machines,
     .needs_local_volumes = true},
    {.name = "drain-alone",
     .apply = drain,
     .prepare =
         [](Setup& setup) {
           give_local_volumes(setup);
           setup.primaries = 1;
           setup.replicas = 0;
         },
     .leaves_one_node = true,
     .revert = restore_machines,
     .needs_local_volumes = true},
    {.name = "lost-machine",
     .apply = lose_machine,
     .prepare =
         [](Setup& setup) {
           give_local_volumes(setup);
           setup.primaries = 3;
         },
     .revert = restore_machines,
     .needs_local_volumes = true},
    {.name = "crowded",
     .apply = add_machine,
     .prepare =
         [](Setup& setup) {
           give_local_volumes(setup);
           setup.machines = 1;
         },
     .needs_local_volumes = true},
    {.name = "leftover", .apply = meet_leftover_claims, .prepare = give_local_volumes, .needs_local_volumes = true},
};

}  // namespace

std::span<const Change> all_changes() {
  return kChanges;
}

void restore_machines(OperatedCluster& cluster) {
  for (const char* machine : {"a", "b", "c", "d"}) cluster.world.restore_machine(machine);
}

std::span<const Change> common_changes() {
  return {std::begin(kChanges), std::ranges::find(kChanges, true, &Change::needs_local_volumes)};
}

std::string Setup::str() const {
  constexpr const char* kModes[] = {"no files", "snapshots", "everysec", "always"};
  return fmt::format("{}x{} {}, {}, acknowledge {}{}{}", primaries, 1 + replicas, has_pods ? "pods" : "processes",
                     kModes[static_cast<size_t>(persistence)], acknowledges_replica ? "replica" : "primary",
                     is_released ? ", last release" : "", has_local_volumes ? ", local volumes" : "");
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
  if (setup.has_local_volumes) spec.placement = {.spread = true, .replace_after_seconds = kReplaceAfterSeconds};
  cluster.world.put_resource(resource);
  cluster.world.sources.users.emplace();
  if (setup.has_pods) {
    cluster.world.pods = {.claims = setup.persistence != Persistence::kNone,
                          .local_volumes = setup.has_local_volumes,
                          .linger = Millis(1000)};
    for (char name = 'a'; name < 'a' + setup.machines; ++name) cluster.world.pods->machines.emplace(1, name);
  }
  cluster.nodes().bytes_per_key = 32 << 10;
  cluster.nodes().slots_per_second = 10'000;
}

}  // namespace guccho::ops
