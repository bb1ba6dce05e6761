// Starts and finds the nodes.
#include "tests/sim/whole/sim_nodes.h"

#include <utility>

#include "operator/model/render.h"
#include "tests/sim/keyed/orderly_stop.h"

namespace guccho::ops {
namespace {

constexpr Micros kStep = Millis(100);

}  // namespace

uint64_t memory_limit_of(const RedisCluster& cluster) {
  return static_cast<uint64_t>(quantity_millis(cluster.spec.resources.limits.memory) / 1000);
}

SimNode& SimNodes::at(InstanceId place) {
  std::unique_ptr<SimNode>& node = nodes_[place];
  if (node == nullptr) node = std::make_unique<SimNode>(cluster, place);
  return *node;
}

void SimNodes::start(Start start) {
  const Endpoints& endpoints = start.instance.endpoints;
  SimNode& node = at(start.instance.id);
  node.incarnation = start.instance.incarnation;
  if (start.live) node.live = std::move(*start.live);
  node.process.change_address(endpoints.host);
  sim::NodeSettings settings{.memory_limit = start.memory_limit};
  settings.cluster.allow_replica_migration = !start.is_pod && drained_primaries_follow;
  settings.cluster.announce = {.ip = endpoints.host, .tcp_port = endpoints.port, .bus_port = endpoints.bus_port};
  if (released && start.cluster.spec.version == released->version) settings.make_core = released->make;
  cluster.trace_event("place", node.process.index(), -1, 0, 0, start.instance.id.str());
  node.start(start.cluster, std::move(settings));
}

void SimNodes::stop_in_order(InstanceId place, Millis linger) {
  if (SimNode* node = find(place)) sim::stop_in_order(cluster, node->process, linger);
}

void SimNodes::mount(InstanceId place, sim::Volume volume) {
  at(place).process.mount(std::move(volume));
}

void SimNodes::rename(InstanceId place, InstanceId name) {
  at(place).place = name;
  nodes_[name] = std::move(nodes_.extract(place).mapped());
}

void SimNodes::step() {
  cluster.run_for(kStep - cluster.now().time_since_epoch() % kStep);
}

SimNode* SimNodes::find(InstanceId place) {
  const auto found = nodes_.find(place);
  return found != nodes_.end() && found->second->process.alive() ? found->second.get() : nullptr;
}

std::vector<SimNode*> SimNodes::all() {
  std::vector<SimNode*> alive;
  for (const auto& [place, node] : nodes_) {
    if (node->process.alive()) alive.push_back(node.get());
  }
  return alive;
}

SimNode* SimNodes::find_running(const NodeId& id) {
  for (const auto& [place, node] : nodes_) {
    if (node->process.running() && node->id() == id) return node.get();
  }
  return nullptr;
}

InstanceId SimNodes::place_of(const sim::KeyedNode& process) const {
  for (const auto& [place, node] : nodes_) {
    if (&node->process == &process) return place;
  }
  return {-1, -1};
}

Answer SimNodes::migrate(SimNode& node, const MigrationOrder& order) {
  move_orders.push_back(order);
  return move_refusal.empty() ? node.migrate(order) : Answer::refused(move_refusal);
}

}  // namespace guccho::ops
