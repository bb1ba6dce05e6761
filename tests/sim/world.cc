// The world's making, and its directory of nodes.
#include "tests/sim/world.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>

namespace guccho::sim {
namespace {

constexpr Micros kDataPeriod{100'000};

// Node timeouts of small clusters vary with the seed; big ones use a longer one, as pings grow with the square.
Millis choose_timeout(const Shape& shape, Rng& rng) {
  constexpr Millis kSmall[] = {Millis(500), Millis(1000), Millis(1000), Millis(2000)};
  if (shape.nodes() > 200) return Millis(15'000);
  if (shape.nodes() > 20) return Millis(5'000);
  return kSmall[rng.below(std::size(kSmall))];
}

int64_t choose_backlog(Rng& rng) {
  constexpr int64_t kSizes[] = {200, 5'000, int64_t{1} << 40};
  return kSizes[rng.below(std::size(kSizes))];
}

// Every other seed of a small cluster sends its messages through the codec.
bool choose_codec(const Options& options, const Shape& shape, uint64_t seed) {
  return options.codec && seed % 2 == 0 && shape.nodes() <= 20;
}

}  // namespace

World::World(const Options& options, uint64_t seed)
    : Simulation({.seed = seed,
                  .most_nodes = choose_shape(options, seed).nodes() + (options.defaults ? 1 : 0),
                  .uses_codec = choose_codec(options, choose_shape(options, seed), seed),
                  .prints_trace = options.trace}),
      checker(*this, choose_shape(options, seed).nodes(), choose_shape(options, seed).primaries),
      options_(options),
      seed_(seed),
      shape_(choose_shape(options, seed)),
      node_timeout_(options.liveness || options.cost ? cluster::Config().node_timeout : choose_timeout(shape_, rng)),
      backlog_(choose_backlog(rng)),
      address_generation_(static_cast<size_t>(shape_.nodes())) {
  make_processes();
  after(kDataPeriod, [this] { data_tick(); });
}

void World::make_processes() {
  const bool announce = rng.below(2) == 0;
  for (int i = 0; i < shape_.nodes(); ++i) {
    cluster::Config config;
    config.node_timeout = node_timeout_;
    config.allow_replica_migration = !options_.moves;  // as under the operator
    if (options_.acknowledge) config.acknowledge = cluster::Acknowledge::kAuto;
    config.syncs_without_second_machine = options_.defaults;
    config.kernel = static_cast<uint64_t>(machine_of(i)) + 1;
    config.require_full_coverage = !options_.liveness;  // each shard is judged alone
    if (options_.flat) config.most_meshed_nodes = 0;
    config.announce.tcp_port = 6379;
    config.announce.bus_port = 16379;
    if (options_.zones) config.announce.zone = std::to_string(shape_.zone_of(i));
    if (announce) config.announce.ip = address(i, 0);
    // 200 ppm is a bad quartz; a minute is a wall clock that nobody set.
    NodeClock clock(rng, 200, Millis(60'000));
    processes_.push_back(std::make_unique<Process>(*this, i, rng.node_id(), clock, config));
    processes_.back()->change_address(address(i, 0));
    by_id_[processes_.back()->id()] = i;
  }
}

RedisNode& World::redis() {
  if (!redis_) {
    const NodeId id = rng.node_id();
    redis_ = std::make_unique<RedisNode>(*this, size(), id, NodeClock(rng, 200, Millis(60'000)));
    redis_->change_address(address(size(), 0));
  }
  return *redis_;
}

// One, two or three machines, or one for each node.
int World::machine_of(int node) const {
  const int machines = static_cast<int>(seed_ / 7 % 5) + 1;
  return machines > 3 ? node : node % machines;
}

void World::data_tick() {
  for (const auto& p : processes_) p->data.tick();
  checker.note_safe_data();
  after(kDataPeriod, [this] { data_tick(); });
}

Process* World::process_of(const NodeId& id) {
  const auto it = by_id_.find(id);
  return it == by_id_.end() ? nullptr : processes_[static_cast<size_t>(it->second)].get();
}

std::string World::address(int node, int generation) {
  return fmt::format("10.{}.{}.{}", generation % 250, node / 250, node % 250 + 1);
}

void World::move_address(int node) {
  process(node).change_address(address(node, ++address_generation_[static_cast<size_t>(node)]));
}

void World::replace(int node) {
  Process& p = process(node);
  by_id_.erase(p.id());
  p.replace(rng.node_id());
  by_id_[p.id()] = node;
  checker.on_replaced(node);
  if (rng.below(2) == 0) move_address(node);
  trace_event("replaced", node);
}

SlotSet World::slots_of_shard(int shard) const {
  SlotSet slots;
  const int first = shard * kSlotCount / shape_.owners();
  const int end = std::min<int>((shard + 1) * kSlotCount / shape_.owners(), kSlotCount);
  for (int s = first; s < end; ++s) slots.insert(Slot(static_cast<uint16_t>(s)));
  return slots;
}

std::vector<Slot> World::key_slots(int shard) const {
  if (shard < 0 || shard >= shape_.owners()) return {};
  const auto first = static_cast<uint16_t>(shard * kSlotCount / shape_.owners());
  return {Slot(first), Slot(static_cast<uint16_t>(first + 1)), Slot(static_cast<uint16_t>(first + 2))};
}

int World::shard_owned_by(const cluster::View& view) const {
  if (view.self().slot_count == 0) return -1;
  for (int shard = 0; shard < shape_.owners(); ++shard) {
    if (view.owns(Slot(static_cast<uint16_t>(shard * kSlotCount / shape_.owners())))) return shard;
  }
  return -1;
}

Slot World::slot_of_cell(size_t cell) const {
  constexpr size_t kBehindKeySlots = 10;
  const auto owners = static_cast<size_t>(shape_.owners());
  return Slot(static_cast<uint16_t>(cell % owners * kSlotCount / owners + kBehindKeySlots + cell));
}

}  // namespace guccho::sim
