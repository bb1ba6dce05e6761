// A simulation of nodes with keys, logs and files, and of a client that writes. Nodes come and go.
#pragma once

#include <functional>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "tests/sim/keyed/key_ledger.h"
#include "tests/sim/keyed/keyed_node.h"
#include "tests/sim/simulation.h"

namespace guccho::sim {

class KeyedCluster final : public Simulation {
 public:
  static constexpr int kMostNodes = 64;

  explicit KeyedCluster(uint64_t seed, bool prints_trace = false);

  // Adds a machine with an empty volume. Its node has no address yet.
  KeyedNode& add_node();
  KeyedNode& process(int node) override { return *nodes_[static_cast<size_t>(node)]; }
  const std::vector<KeyedNode*>& nodes() const { return nodes_; }
  Millis node_timeout() const override { return cluster::Config().node_timeout; }
  // Connects to the address that `from` knows for the ID. Returns null unless that node answers there.
  KeyedNode* dial(const KeyedNode& from, const NodeId& id);
  std::string new_address();

  // Writes a new key at any node that takes it.
  void write_key();
  // Writes so many keys at each primary that takes writes. Each primary overwrites them `more_times` more than the one
  // before.
  void write_at_each_primary(size_t keys, int more_times = 0);
  // Writes a key in each period. A period of 0 ends the writes.
  void write_every(Millis period);
  uint32_t last_key() const { return last_key_; }
  // The keys that clients can read.
  KeySet served_keys() const;
  KeyLedger::Holdings holdings() const;
  // Runs the action, and exempts the keys whose last copy it destroys.
  void as_fault(const std::function<void()>& action);
  const std::optional<Instant>& last_fault() const { return last_fault_; }
  // Whether a fault came while a node reported a loss. The fault may have destroyed that report.
  bool has_hit_report() const { return has_hit_report_; }
  // An orderly stop counts as a fault if another fault came too late for the decision to stop.
  void as_stop(Instant decided, const std::function<void()>& action);
  // The removal of the node was ordered, so its copy does not count. After a fault it may be the last one with a key.
  void note_forgotten(const NodeId& node);
  bool is_forgotten(const NodeId& node) const { return forgotten_.contains(node); }
  void note_reset(const NodeId& node) { forgotten_.erase(node); }

  Micros up_to(Micros most) { return Micros(1 + rng.below(static_cast<uint64_t>(most.count()))); }
  timelines::TimelineName new_timeline() { return timelines::TimelineName(rng.next() | 1U); }
  // A sweep puts a fault after each such step.
  void note_step(KeyedNode& node, const char* what);
  std::string describe() const;

  // While one of these texts is not empty, each move fails or waits with it.
  struct MoveFaults {
    std::string failure;
    std::string wait;
  };

  KeyLedger ledger;
  MoveFaults move_faults;
  uint64_t bytes_per_key = 100;
  double slots_per_second = 2000;  // of a move
  uint64_t slots_moved = 0;
  std::function<void(KeyedNode&, const char* what)> on_step;

 private:
  void write_on(uint64_t writer, Millis period);

  std::vector<std::unique_ptr<KeyedNode>> owned_nodes_;
  std::vector<KeyedNode*> nodes_;
  std::set<NodeId> forgotten_;
  std::optional<Instant> last_fault_;
  bool has_hit_report_ = false;
  uint32_t last_key_ = 0;
  uint64_t last_writer_ = 0;
  int last_address_ = 0;
};

}  // namespace guccho::sim
