// The nodes of the fake world, by their places. Each place keeps its volume while no process runs there.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "tests/sim/whole/released/released_core.h"
#include "tests/sim/whole/sim_node.h"

namespace guccho::ops {

// In bytes; 0: none.
uint64_t memory_limit_of(const RedisCluster& cluster);

class SimNodes {
 public:
  struct Start {
    const Instance& instance;
    const RedisCluster& cluster;               // as it was when the instance's revision was rendered
    std::optional<config::LiveSettings> live;  // nullopt: the record is lost, so the node finds its last settings
    uint64_t memory_limit = 0;
    bool is_pod = false;
  };

  SimNodes(uint64_t seed, bool prints_trace) : cluster(seed, prints_trace) {}

  void start(Start start);
  void stop_in_order(InstanceId place, Millis linger);
  void set_address(InstanceId place, const std::string& ip) { at(place).process.change_address(ip); }
  // Replaces the volume of a place whose process has ended.
  void mount(InstanceId place, sim::Volume volume);
  // The process runs on under another name, and leaves its place empty.
  void rename(InstanceId place, InstanceId name);
  // Runs until the next multiple of 100 ms.
  void step();
  UnixMillis wall_clock() const { return sim::NodeClock().unix_time(cluster.now()); }

  // These return only nodes with a process, which may be frozen.
  SimNode* find(InstanceId place);
  std::vector<SimNode*> all();
  SimNode* find_running(const NodeId& id);
  InstanceId place_of(const sim::KeyedNode& process) const;

  Answer migrate(SimNode& node, const MigrationOrder& order);
  uint64_t slots_moved() const { return cluster.slots_moved; }
  // A client writes, and the replicas follow within the next step.
  void write(uint64_t keys_per_primary) { cluster.write_at_each_primary(keys_per_primary); }

  sim::KeyedCluster cluster;
  // If this is set, nodes of its version run this core.
  std::optional<sim::ReleasedCore> released;
  // cluster-allow-replica-migration of nodes that are no pods.
  bool drained_primaries_follow = true;
  std::string move_refusal;                 // while it is not empty, each move is refused with it
  std::vector<MigrationOrder> move_orders;  // all that nodes were given

 private:
  SimNode& at(InstanceId place);

  std::map<InstanceId, std::unique_ptr<SimNode>> nodes_;
};

}  // namespace guccho::ops
