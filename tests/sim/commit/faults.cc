// Kills, pauses, splits, failovers, cuts, moves, losses and wrong clocks.
#include "tests/sim/commit/faults.h"

#include "tests/sim/commit/moves.h"

namespace guccho::sim::commit {

namespace {

Micros fault_length(World& world, uint64_t long_rarity) {
  return world.one_in(long_rarity) ? kLongestFault - world.up_to(world.one_in(2) ? 25s : 140s)
                                   : world.up_to(world.one_in(2) ? 3500ms : 300ms);
}

void strike_coordinator(World& world, Coordinator& coordinator) {
  if (!coordinator.is_up) return;
  const Micros length = fault_length(world, 5);
  coordinator.is_declared_failed = world.one_in(2);
  switch (world.rng().below(5)) {
    case 0:
      coordinator.kill();
      if (!world.one_in(4)) world.after(length, [&coordinator] { coordinator.start(); });
      break;
    case 1:
      coordinator.split_until = world.now() + length;
      break;
    case 2:
      coordinator.stalled_until = world.now() + length;
      break;
    default:
      coordinator.paused_until = world.now() + length;
  }
}

void strike_owner(World& world, Node& node, bool loses) {
  if (!node.is_up) return;
  Shard& shard = *node.shard;
  const Micros length = fault_length(world, 30);
  switch (world.rng().below(loses ? 9 : 8)) {
    case 0:
      node.kill();
      world.after(length, [&node, loses] { node.shard->restart(node, loses); });
      break;
    case 1:
      node.paused_until = world.now() + length;
      break;
    case 2:
      node.split_until = world.now() + length;
      if (world.one_in(2)) world.any_of(world.coordinators).split_until = node.split_until;
      break;
    case 3:
      return shard.rewrite(node);
    case 4:
      if (Node& other = world.any_of(shard.nodes); !other.leads) other.diverged = true;
      return;
    case 5:
      return move_slot_from(world, shard);
    case 8:
      return shard.lose_all_data();
    default:
      return shard.fail_over(world.any_of(shard.nodes), loses);
  }
  for (Node& other : shard.nodes)
    world.after(world.up_to(2s), [&node, &other, loses] {
      if (&node == &node.shard->primary()) node.shard->fail_over(other, loses);
    });
}

// A single fault, and how old a lock, a prepare and a decision may become after it.
struct Plot {
  void (*strike)(World&, Coordinator&, Node&);
  Millis lock;
  Millis prepare;
  Millis decision;
  bool may_abort = true;
};

void rewrite_owner(World&, Coordinator&, Node& node) {
  node.shard->rewrite(node);
}

void restart_coordinator(World&, Coordinator& coordinator, Node&) {
  coordinator.kill();
  coordinator.start();
}

template <bool kIsDeclared>
void kill_coordinator(World&, Coordinator& coordinator, Node&) {
  coordinator.kill();
  coordinator.is_declared_failed = kIsDeclared;
}

template <int kSeconds>
void stall_coordinator(World& world, Coordinator& coordinator, Node&) {
  coordinator.stalled_until = world.now() + kSeconds * 1s;
  world.after(3s, [&world, &coordinator] { coordinator.paused_until = world.now() + 1s; });
}

constexpr std::array kPlots = {
    Plot{rewrite_owner, 400ms, 400ms, 2s},
    Plot{restart_coordinator, 1200ms, 1200ms, 2s},
    Plot{kill_coordinator<true>, 1500ms, 1500ms, 200s},
    Plot{kill_coordinator<false>, 3s, 3s, 200s},
    Plot{stall_coordinator<6>, 7s, 7s, 200s, false},
    Plot{stall_coordinator<80>, 61s, 11s, 200s},
};

void watch_plot(World& world, const Plot& plot) {
  world.check(plot.may_abort || world.aborts == 0, "patient");
  for (Shard& shard : world.shards) {
    const Store& store = *shard.primary().store;
    for (const auto& [id, lock] : store.table.locks())
      world.check(world.now() - lock.since <= (lock.prepared ? plot.prepare : plot.lock), "prompt");
    for (const auto& [id, decision] : store.participant.decisions())
      world.check(world.now() - decision.since <= plot.decision, "prompt");
  }
  world.after(200ms, [&world, &plot] { watch_plot(world, plot); });
}

}  // namespace

void plan_many_faults(World& world) {
  world.has_faults = true;
  world.set_mishaps(uint64_t{30} << world.rng().below(6));
  for (uint64_t n = 2 + world.rng().below(3); n > 0; --n) {
    const bool is_crowd = world.one_in(16);
    world.coordinators.emplace_back(world, is_crowd ? 12 : (world.one_in(4) ? 4 : 1), is_crowd);
  }
  for (uint64_t n = world.rng().below(4); n > 0; --n) {
    Host& host =
        world.one_in(2) ? world.any_of(world.coordinators) : static_cast<Host&>(world.any_of(world.shards).primary());
    world.after(world.up_to(15s),
                [&world, &host] { host.clock_offset = std::chrono::floor<Millis>(world.up_to(6s)) - 3s; });
  }
  const bool loses = world.one_in(5);
  const uint64_t rarity = uint64_t{6} << world.rng().below(4);
  world.on_step = [&world, loses, rarity](Coordinator& coordinator, Node& node, Step::Kind kind) {
    if (!world.has_faults) return;
    const uint64_t odds = kind == Step::Kind::kDecide ? rarity / 6 : 2 * rarity;
    if (world.one_in(3 * odds))
      world.after(world.up_to(10ms), [&world, &coordinator] { strike_coordinator(world, coordinator); });
    if (world.one_in(odds))
      world.after(world.up_to(20ms), [&world, &node, loses] { strike_owner(world, node, loses); });
  };
  // A primary that is replaced this early has no lineage.
  if (Shard& shard = world.any_of(world.shards); world.one_in(2)) shard.fail_over(shard.nodes.back(), false);
  for (uint64_t n = world.rng().below(12); n > 0; --n) {
    Node& node = world.any_of(world.any_of(world.shards).nodes);
    world.after(world.up_to(15s), [&world, &node, loses] { strike_owner(world, node, loses); });
  }
}

void plan_single_fault(World& world) {
  const Plot& plot = world.any_of(kPlots);
  world.coordinators.emplace_back(world, 1);
  world.on_step = [&world, &plot, steps = 1 + world.rng().below(30)](Coordinator& coordinator, Node& node,
                                                                     Step::Kind) mutable {
    if (!world.has_clients || --steps != 0) return;
    world.has_clients = false;
    world.after(0ms, [&world, &plot, &coordinator, &node] { plot.strike(world, coordinator, node); });
  };
  watch_plot(world, plot);
}

}  // namespace guccho::sim::commit
