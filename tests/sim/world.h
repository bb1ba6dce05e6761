// A simulated world: the processes of one cluster, their network, the time, the checker; made from a seed, run to the
// end.
#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

#include "node/base/random.h"
#include "node/cluster/view.h"
#include "tests/sim/checker.h"
#include "tests/sim/dataset.h"
#include "tests/sim/options.h"
#include "tests/sim/process.h"
#include "tests/sim/redis_node.h"
#include "tests/sim/shape.h"
#include "tests/sim/simulation.h"

namespace guccho::sim {

class World final : public Simulation {
 public:
  World(const Options& options, uint64_t seed);

  // --- the cluster ---
  const Shape& shape() const { return shape_; }
  uint64_t seed() const { return seed_; }
  int size() const { return static_cast<int>(processes_.size()); }
  Process& process(int i) override { return *processes_[static_cast<size_t>(i)]; }
  const Process& process(int i) const { return *processes_[static_cast<size_t>(i)]; }
  Process* process_of(const NodeId& id);
  // A Redis node, which exists from the first call on. It does not count in size().
  RedisNode& redis();
  CoreProcess& link_end(int node) override { return node == size() ? static_cast<CoreProcess&>(redis()) : process(node); }
  Millis node_timeout() const override { return node_timeout_; }

  // --- addresses and slots ---
  std::string address(int node, int generation);
  void move_address(int node);
  // The process has ended for good; another node, at its address or another, is ready to be started in its place.
  void replace(int node);
  SlotSet slots_of_shard(int shard) const;
  // The slots of a shard that hold keys.
  std::vector<Slot> key_slots(int shard) const;
  // The shard whose slots the view's own node owns, -1 for none.
  int shard_owned_by(const cluster::View& view) const;
  // Only these slots move.
  Slot slot_of_cell(size_t cell) const;

  // --- what the seed chose ---
  int64_t backlog() const { return backlog_; }
  bool has_zones() const { return options_.zones; }
  // Some starts find files whose histories have no root, as those of Redis do.
  bool has_old_files() const { return !options_.copies && !options_.defaults && seed_ % 8 == 5; }
  bool acknowledges() const { return options_.acknowledge; }
  bool has_defaults() const { return options_.defaults; }
  int machine_of(int node) const;
  bool writes_on() const { return writes_on_; }
  void set_writes(bool on) { writes_on_ = on; }

  Histories histories;
  Checker checker;
  // Files that may lack the last writes do lack some.
  bool files_lose_tails = true;
  // No lease covers a forced election, or a port that refuses connections while its process runs.
  Instant stale_reads_until{};
  void allow_stale_reads(Micros cause) { stale_reads_until = std::max(stale_reads_until, now() + cause + 3 * Micros(node_timeout_)); }
  bool worse_copy_may_win = false;  // if the better one is set aside
  // With idle phases, each node gets no requests during every other period of four seconds.
  bool has_idle_phases = false;
  bool is_idle(int node) const { return has_idle_phases && (now().time_since_epoch() / Millis(4000) + node) % 2 == 0; }

 private:
  void make_processes();
  void data_tick();

  Options options_;
  uint64_t seed_;
  Shape shape_;
  Millis node_timeout_;
  int64_t backlog_;
  bool writes_on_ = false;
  std::vector<std::unique_ptr<Process>> processes_;
  std::unique_ptr<RedisNode> redis_;
  std::unordered_map<NodeId, int> by_id_;
  std::vector<int> address_generation_;
};

}  // namespace guccho::sim
