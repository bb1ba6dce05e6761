// Which fault comes, and when.
#include "tests/sim/move_faults.h"

#include <algorithm>
#include <iterator>
#include <utility>

namespace guccho::sim {

void MoveFaults::anywhere() {
  static constexpr void (Nemesis::* kFaults[])() = {
      &Nemesis::partition, &Nemesis::cut_one_way, &Nemesis::bad_network,    &Nemesis::freeze,
      &Nemesis::refuse,    &Nemesis::break_disk,  &Nemesis::manual_failover};
  const uint64_t choice = rng_.below(std::size(kFaults) + 2);
  choice < std::size(kFaults) ? (nemesis_.*kFaults[choice])() : kill(any_node());
}

void MoveFaults::strike(const MoveOrder& order) {
  for (uint64_t left = 1 + rng_.below(3); left > 0; --left) {
    // The switch takes a few milliseconds. An election that it has to survive comes after the node timeout.
    soon(rng_.below(4) == 0 ? 2 * Micros(world_.node_timeout()) : Micros(6'000), [this, order] { hit(order); });
  }
}

void MoveFaults::calm_down() {
  calm_ = true;
  for (int node = 0; node < world_.size(); ++node) {
    if (!world_.process(node).alive()) world_.process(node).start(restart_with_[static_cast<size_t>(node)]);
  }
  nemesis_.calm_down();
}

void MoveFaults::soon(Micros longest, std::function<void()> fault) {
  world_.after(up_to(longest), [this, fault = std::move(fault)] {
    if (!calm_) fault();
  });
}

void MoveFaults::hit(const MoveOrder& order) {
  const int primary = rng_.below(2) == 0 ? order.source : order.target;
  const int replica = replica_of(primary);
  switch (rng_.below(10)) {
    case 0:
      return cut_off({order.source, order.target});
    case 1:
      return cut_off({order.source, order.target, replica_of(order.target), any_node(), any_node()});
    case 2:
      return nemesis_.partition();
    case 3:
    case 4:
      return kill(node_of(order));
    case 5:
      return stall(node_of(order));
    case 6:
      return force_failover(replica);
    case 7:
      // The replica wins, and nobody hears of it.
      force_failover(replica);
      return soon(Micros(4'000), [this, replica] { mute(replica); });
    case 8:
      // The replica misses the move, and then has to replace its primary.
      cut_off({replica});
      return soon(Micros(100'000), [this, primary] { kill(primary); });
    default:
      return restart_voters();
  }
}

int MoveFaults::node_of(const MoveOrder& order) {
  const int primary = rng_.below(2) == 0 ? order.source : order.target;
  return rng_.below(3) == 0 ? replica_of(primary) : primary;
}

// The primary itself, when it has none.
int MoveFaults::replica_of(int primary) {
  const int first = any_node();
  for (int i = 0; i < world_.size(); ++i) {
    const int node = (first + i) % world_.size();
    if (world_.process(node).data.following() == world_.process(primary).id()) return node;
  }
  return primary;
}

bool MoveFaults::has_other_copies(int node) const {
  const Process& leader = world_.process(clients_.leader_of(clients_.shard_of(node)));
  // A primary that was emptied earlier may since have loaded its empty files.
  if (!world_.histories.contains(leader.data.position(), world_.process(node).data.position())) return false;
  int others = 0;
  for (int other = 0; other < world_.size(); ++other) {
    if (clients_.shard_of(other) != clients_.shard_of(node)) continue;
    const Process& p = world_.process(other);
    const bool follows = p.data.in_sync() && p.data.following() == leader.id();
    if (!p.running() || !p.data.is_loaded() || p.data.was_emptied() || (&p != &leader && !follows)) return false;
    // The primary may have begun to acknowledge writes without this replica.
    const int64_t offset = p.data.position().offset;
    const bool lacks_some = offset < leader.data.position().offset && leader.data.gate.releases(offset + 1);
    if (world_.acknowledges() && (p.view() == nullptr || !p.view()->members || lacks_some)) return false;
    others += other != node ? 1 : 0;
  }
  return others > 0;
}

void MoveFaults::kill(int node) {
  if (!world_.process(node).alive()) return;
  Process::Loaded& loaded = restart_with_[static_cast<size_t>(node)];
  loaded = has_other_copies(node) && rng_.below(2) == 0 ? Process::Loaded::kNothing : Process::Loaded::kComplete;
  world_.process(node).stop(rng_.below(3) == 0);
  world_.after(Millis(20) + up_to(rng_.below(2) == 0 ? Millis(200) : Millis(8'000)), [this, node] {
    const auto outcome = std::exchange(restart_with_[static_cast<size_t>(node)], Process::Loaded::kComplete);
    if (!world_.process(node).alive()) world_.process(node).start(outcome);
  });
}

void MoveFaults::stall(int node) {
  world_.process(node).freeze();
  world_.after(up_to(Millis(8'000)), [this, node] { world_.process(node).thaw(); });
}

void MoveFaults::force_failover(int replica) {
  Process& p = world_.process(replica);
  if (!p.running() || !p.data.in_sync()) return;
  p.request(cluster::request::Failover{cluster::request::Failover::Mode::kForce}, nullptr);
}

void MoveFaults::cut_off(const std::vector<int>& nodes) {
  std::vector<int> side(static_cast<size_t>(world_.size()));
  for (const int node : nodes) side[static_cast<size_t>(node)] = 1;
  nemesis_.split(side);
}

void MoveFaults::mute(int node) {
  const Micros lasts = up_to(Millis(4'000));
  for (int other = 0; other < world_.size(); ++other) {
    world_.network.cut(node, other, true);
    world_.after(lasts, [this, node, other] { world_.network.cut(node, other, false); });
  }
}

// A voter must remember its promises.
void MoveFaults::restart_voters() {
  for (int node = 0; node < world_.size(); ++node) {
    Process& p = world_.process(node);
    if (!p.running() || !p.data.following().is_null() || rng_.below(3) == 0) continue;
    p.stop(false);
    world_.after(Millis(20) + up_to(Millis(100)), [&p] {
      if (!p.alive()) p.start(Process::Loaded::kComplete);
    });
  }
}

}  // namespace guccho::sim
