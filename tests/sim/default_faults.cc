// Which fault comes, and to whom.
#include "tests/sim/default_faults.h"

#include <fmt/core.h>

#include <algorithm>
#include <iterator>

namespace guccho::sim {

void DefaultFaults::any() {
  static constexpr void (Nemesis::* kOfNetwork[])() = {&Nemesis::partition, &Nemesis::cut_one_way,
                                                       &Nemesis::bad_network, &Nemesis::freeze, &Nemesis::refuse};
  static constexpr void (DefaultFaults::* kOwn[])() = {&DefaultFaults::destroy,         &DefaultFaults::destroy,
                                                       &DefaultFaults::isolate_replica, &DefaultFaults::isolate_replica,
                                                       &DefaultFaults::isolate_primary, &DefaultFaults::give_order};
  if (rng_.below(3) == 0) return (nemesis_.*kOfNetwork[rng_.below(std::size(kOfNetwork))])();
  (this->*kOwn[rng_.below(std::size(kOwn))])();
}

void DefaultFaults::calm_down() {
  calm_ = true;
  for (int node = 0; node < world_.size(); ++node) start(node);
}

void DefaultFaults::crash_a_replica() {
  const int node = any_node();
  if (node != clients_.leader_of(clients_.shard_of(node))) end({node}, false);
}

std::string DefaultFaults::admit_redis() {
  RedisNode& redis = world_.redis();
  if (!redis.alive()) {
    redis.start();
    world_.process(any_node()).request(cluster::request::Meet{redis.ip(), 6379, 16379, {}}, nullptr);
  }
  for (int node = 0; node < world_.size(); ++node) {
    const cluster::View& view = *world_.process(node).view();
    if (view.acknowledge_fallback.empty() || view.member_rule.active) return fmt::format("n{} keeps its mode", node);
  }
  return {};
}

// One node at a time gets the order.
std::string DefaultFaults::forget_redis() {
  const NodeId& redis = world_.redis().id();
  for (int node = 0; node < world_.size(); ++node) {
    Process& p = world_.process(node);
    if (p.view() == nullptr || p.view()->find(redis) == nullptr) continue;
    p.request(cluster::request::Forget{redis}, nullptr);
    return fmt::format("n{} lists the Redis node", node);
  }
  return is_healed() ? "" : "a node is down, or a primary waits for no replica";
}

// Each shard's primary has gone on since the last such fault: it has stored a set, and waits for no ended process.
bool DefaultFaults::is_healed() const {
  const auto is_current = [this](const bus::Roster::Entry& member) {
    return world_.process_of(member.node)->data.gate.boot() == member.boot;
  };
  for (int node = 0; node < world_.size(); ++node) {
    const Process& p = world_.process(node);
    if (!p.alive() || p.view() == nullptr || !p.data.is_loaded() || p.view()->lacks_valid_data()) return false;
    if (node != clients_.leader_of(clients_.shard_of(node))) continue;
    const cluster::MemberRule& rule = p.view()->member_rule;
    if (!rule.active || rule.closed || !std::ranges::all_of(rule.awaited, is_current)) return false;
  }
  return true;
}

void DefaultFaults::destroy() {
  if (calm_ || !is_healed()) return;
  const int chosen = any_node();
  const uint64_t kind = rng_.below(4);
  const bool is_power_cut = kind >= 2;
  std::vector<int> nodes;
  for (int node = 0; node < world_.size(); ++node) {
    const bool is_of_machine = world_.machine_of(node) == world_.machine_of(chosen);
    if (is_power_cut ? is_of_machine : kind == 0 || node == chosen) nodes.push_back(node);
  }
  end(nodes, is_power_cut);
}

void DefaultFaults::end(const std::vector<int>& nodes, bool is_power_cut) {
  world_.trace_event(is_power_cut ? "power cut" : "crash", nodes.front(), -1, nodes.size());
  for (const int node : nodes) {
    Process& p = world_.process(node);
    p.data.aof.end_process(is_power_cut);
    p.stop(is_power_cut);
    world_.after(Millis(20) + up_to(rng_.below(2) == 0 ? Millis(200) : Millis(8'000)), [this, node] { start(node); });
  }
}

void DefaultFaults::start(int node) {
  Process& p = world_.process(node);
  if (!p.alive()) p.start(p.data.aof.is_complete() ? Process::Loaded::kComplete : Process::Loaded::kPartial);
}

// The primary drops the replica. A machine fails at about that moment, and an administrator gives an order.
void DefaultFaults::isolate_replica() {
  const int replica = any_node();
  const int primary = clients_.leader_of(clients_.shard_of(replica));
  if (replica == primary) return;
  world_.network.cut(primary, replica, true);
  world_.after(up_to(Millis(8'000)), [this, primary, replica] { world_.network.cut(primary, replica, false); });
  const Micros timeout = world_.node_timeout();
  world_.after(rng_.below(2) == 0 ? timeout + up_to(Millis(1'500)) : up_to(5 * timeout),
               [this] { rng_.below(3) == 0 ? give_order() : destroy(); });
}

// The primary is replaced without knowing it, and may then be told to take the greatest epoch.
void DefaultFaults::isolate_primary() {
  const int primary = clients_.leader_of(clients_.shard_of(any_node()));
  std::vector<int> side(static_cast<size_t>(world_.size()));
  side[static_cast<size_t>(primary)] = 1;
  nemesis_.split(side);
  // Its epoch must pass that of its successor.
  for (int left = rng_.below(2) == 0 ? 3 : 0; left > 0; --left) {
    world_.after(up_to(4 * Micros(world_.node_timeout())), [this, primary] {
      if (!calm_ && world_.process(primary).running())
        world_.process(primary).request(cluster::request::BumpEpoch{}, nullptr);
    });
  }
}

// None of them accepts a loss.
void DefaultFaults::give_order() {
  using Mode = cluster::request::Failover::Mode;
  constexpr Mode kModes[] = {Mode::kDefault, Mode::kForce, Mode::kTakeover};
  Process& p = world_.process(any_node());
  if (calm_ || !p.running() || p.view() == nullptr) return;
  if (p.view()->self().is_primary()) return p.request(cluster::request::BumpEpoch{}, nullptr);
  p.request(cluster::request::Failover{kModes[rng_.below(std::size(kModes))]}, nullptr);
}

}  // namespace guccho::sim
